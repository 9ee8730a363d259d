// Package render finds what a checkout deploys, and renders its charts, Kustomize overlays and plain manifests. It
// changes no file of the checkout.
//
// Start with Render, which returns what one folder or file deploys. checkout.go reads the files, roots.go finds all
// that they deploy, also through Flux, Argo CD and Helmfile, and render.go renders one root. find.go chooses the root
// of a workload. A Search can also render with Edits that are not yet written, so that an editor can prove them.
package render
