// Package workers tests the load for queue workers against real Redis, RabbitMQ, Celery and Sidekiq of Debian, and against kfake,
// which stands in for Kafka. apps/ has the workers, also for the tests on a cluster.
package workers
