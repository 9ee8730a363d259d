package cluster

import (
	"context"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
)

// ownImage chooses the image of the Pods that load, read and guard. The user's --image comes first. Next is the image
// that the run loads into kind, and last is one that was made or published before.
func (c connection) ownImage() image.Choice {
	if c.Image == "" && c.kind != nil {
		return image.Choice{Name: c.kind.Image}
	}
	choice := image.Choose(c.Image, c.Version)
	if choice.Missing != nil && c.whyNotKind != nil {
		choice.Missing = fmt.Errorf(
			"%w\n  If kind made this cluster, plimsoll could load the image by itself, but\n    %w",
			choice.Missing, c.whyNotKind)
	}
	return choice
}

// image returns the name of the image that ownImage chooses.
func (c connection) image() string { return c.ownImage().Name }

// checkImage fails if the run makes Pods of Plimsoll's own, and their image can't exist.
func (c connection) checkImage(makesPods bool) error {
	if err := c.ownImage().Missing; err != nil && makesPods && !c.DryRun {
		return fmt.Errorf("nothing was changed: %w", err)
	}
	return nil
}

// planImage adds a line to the plan if loadImage will load an image.
func (c connection) planImage(plan *planLines) {
	if c.kind != nil {
		plan.line("loads", "plimsoll's image into the kind cluster %s, where it stays", printable.Line(c.kind.Cluster))
	}
}

// loadImage loads Plimsoll's image if the cluster is one of kind. Call it only after the user has agreed to the plan.
func (c connection) loadImage(ctx context.Context) error {
	if c.kind == nil {
		return nil
	}
	// The API server tells the architecture, because all nodes run on one machine, and the role edit may not read them.
	server, err := c.client.Discovery.ServerVersion()
	if err == nil {
		err = c.kind.Load(ctx, strings.TrimPrefix(server.Platform, "linux/"), c.Tell.Notice)
	}
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return context.Cause(ctx)
	}
	return fmt.Errorf("nothing was changed: plimsoll can't load its image into the kind cluster %s: %w\n"+
		"  To load no image, name one that the nodes have or can pull: --image REGISTRY/NAME:TAG",
		printable.Line(c.kind.Cluster), err)
}
