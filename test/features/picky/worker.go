package main

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// work copies each message of a list to the list of replies.
func work(url, queue string) error {
	options, err := redis.ParseURL(url)
	if err != nil {
		return err
	}
	client := redis.NewClient(options)
	for err == nil {
		err = client.BLMove(context.Background(), queue, queue+"-replies", "RIGHT", "LEFT", 0).Err()
	}
	return err
}
