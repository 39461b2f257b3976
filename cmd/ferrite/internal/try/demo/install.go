// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"io"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/install"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
)

const (
	agentRack  = 7                      // its machines are cleaned and installed by an agent; the last rack of a smaller fleet, but not the first
	installed  = 4                      // number of machines that are deployed when the demo is ready
	agentStep  = 100 * time.Millisecond // duration of a step: just long enough to be seen
	agentSpeed = 100                    // pauses between heartbeats are a hundredth of real ones
)

// agents are the machines from..to-1, which an agent cleans and installs; the first few are installed at once.
func (o demoOptions) agents() (from, written, to int) {
	rack := min(agentRack, (o.bmcs-1)/rackSize+1)
	if rack < 2 {
		return 0, 0, 0
	}
	from, to = (rack-1)*rackSize, min(rack*rackSize, o.bmcs)
	return from, min(from+installed, to), to
}

// byAgent reports whether machine i is cleaned at the start.
func (o demoOptions) byAgent(i int) bool {
	from, _, to := o.agents()
	return i >= from && i < to
}

// nodesOf returns a short name for a range of machines.
func nodesOf(from, to int) string {
	var names []string
	for i := from; i < to; i++ {
		names = append(names, demoName(i))
	}
	return hostrange.Fold(names)
}

// addImage gives the site's image its name.
func (d *demo) addImage(ctx context.Context, api *client.Client) error {
	image, err := install.FindImage(ctx, io.Discard, d.site.image(demoImage), "")
	if err != nil {
		return err
	}
	image.Name = imageName
	return api.AddImage(ctx, image, true) // a repeat may meet the first attempt
}

// install cleans machine i, and deploys it if it is one of the first in its rack.
func (d *demo) install(ctx context.Context, api *client.Client, i int) error {
	ctx, cancel := context.WithTimeout(ctx, enrollWait)
	defer cancel()
	name := demoName(i)
	if err := move(ctx, api, name, "provide"); err != nil {
		return err
	}
	_, written, _ := d.o.agents()
	if err := record(ctx, api, i); err != nil || i >= written {
		return err
	}
	if _, err := api.Deploy(ctx, name, client.Deployment{Image: imageName}); err != nil && !maybeRetried(err) {
		return err
	}
	_, err := api.WaitProvision(ctx, name, node.Active)
	return err
}
