package kubernetes

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ReadSecret returns one value of a Secret that the user has named.
func (c *Client) ReadSecret(ctx context.Context, namespace, name, key string) (string, error) {
	secret, err := c.Typed.CoreV1().Secrets(namespace).Get(ctx, name, meta.GetOptions{})
	if err != nil {
		return "", fmt.Errorf("in namespace %s: %w", namespace, err)
	}
	value, has := secret.Data[key]
	if !has {
		keys := strings.Join(slices.Sorted(maps.Keys(secret.Data)), ", ")
		return "", fmt.Errorf("the Secret %s has no key %s; its keys are: %s", name, key, keys)
	}
	return string(value), nil
}
