// Package pods runs real services as Pods, and shows whether their values hold.
//
// `make hold` tunes services, applies the values, and shows whether the live Pods then carry the tested load for long.
// `make compare` sets the values beside those of KRR and the VPA, on the days of compare_days_test.go.
// `make releases` tests new services, releases and launches before they are deployed, and then deploys them.
// `make replicas` takes new services from their charts to a rising load under the real HPA, and deletes a Pod.
// `make stall` makes the database of six services wait, and shows whether their tuned memory limits survive that.
package pods
