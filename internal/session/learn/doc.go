// Package learn turns the requests that a workload's live Pods get into a scenario file, and keeps that file fit for
// the copy under test.
//
// Observe reads the requests. Learner.Adopt asks the user for what is missing, and writes the scenario file and its
// data files. After the first trial, Traffic.Fit removes the routes that don't work in the copy.
package learn
