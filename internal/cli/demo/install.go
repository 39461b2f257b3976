// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"io"
	"sync"
	"time"

	"ferrite/client"
	"ferrite/internal/cli/batch"
	"ferrite/internal/cli/install"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

const (
	agentRack   = 7                      // its machines are cleaned and installed by an agent; the last rack of a smaller fleet, but not the first
	installed   = 4                      // number of machines that are deployed when the demo is ready
	agentStep   = 100 * time.Millisecond // duration of a step: just long enough to be seen
	agentSpeed  = 100                    // pauses between heartbeats are a hundredth of real ones
	installWait = 3 * time.Minute        // for one machine to be cleaned and installed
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

// byAgent reports whether an agent works on machine i.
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

// bootable adds the agent's boot images to info and returns the node fields that agent deployment needs.
func (d *demo) bootable(info map[string]any) map[string]any {
	info["deploy_kernel"], info["deploy_ramdisk"] = d.site.image("agent.kernel"), d.site.image("agent.ramdisk")
	return map[string]any{"deploy_interface": "direct"}
}

// installAll enrolls, cleans and installs the machines that an agent works on, and prints the steps. It returns at once.
func (d *demo) installAll(ctx context.Context, wg *sync.WaitGroup, did func(error)) {
	from, written, to := d.o.agents()
	if from == to {
		return
	}
	var told batch.Steps
	told.Begin(d.screen)
	api := d.client(to-from, client.WithPoll(50*time.Millisecond), client.WithLook(told.Observe))
	var all sync.WaitGroup
	for i := from; i < to; i++ {
		all.Go(func() {
			err := d.enrollOne(ctx, api, i)
			if err == nil && i < written {
				err = d.install(ctx, api, demoName(i))
			}
			did(err)
		})
	}
	wg.Go(func() {
		all.Wait()
		told.End()
		api.Close()
	})
}

// install writes the demo's image to a machine.
func (d *demo) install(ctx context.Context, api *client.Client, name string) error {
	ctx, cancel := context.WithTimeout(ctx, installWait)
	defer cancel()
	image, err := install.FindImage(ctx, io.Discard, d.site.image(demoImage), "")
	if err != nil {
		return err
	}
	if err := install.Start(ctx, api, name, image, nil); err != nil && !maybeRetried(err) {
		return err
	}
	_, err = api.WaitProvision(ctx, name, node.Active)
	return err
}
