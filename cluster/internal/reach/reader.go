// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"context"
	"errors"
	"maps"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

const (
	pingTime = 2 * time.Second
	readTime = 20 * time.Second // for a login and a reading at a slow BMC

	retryPause = time.Second // before a silent BMC is read again
)

// Reader asks the BMC of any node from this conductor.
type Reader struct {
	// Ping returns nil if the BMC answers without a login, and errors.ErrUnsupported if it cannot be asked so.
	Ping func(ctx context.Context, uuid string) error
	// Read logs in and reads the power state. It returns Untried if that is not allowed.
	Read func(ctx context.Context, uuid string) health.Contact
}

// ReadOnce reads a node's power, unless its login was refused or its BMC may be writing firmware. It makes a call in
// the foreground, because a poll would wait behind the whole power sync.
func ReadOnce(ctx context.Context, d *bmc.Driver, n *node.Node) health.Contact {
	hasBMC := d.Poller != nil && !d.Caps.Recorded
	mayLock := n.Refused != nil || n.ChangesPassword()
	if !hasBMC || mayLock || n.BMCBusy() != "" {
		return health.Untried
	}

	handle, err := d.Poller.Prepare(n)
	if err != nil {
		return health.Untried
	}
	defer handle.Close() // this ends the session, unless the power sync uses it

	idle := *n
	idle.Intent = nil // a user's operation would let the driver repeat a refused login
	_, err = d.Power.PowerState(bmc.RetryUntil(ctx, time.Now()), &idle)
	return bmc.ContactOf(err)
}

// reading is one conductor's result at one BMC.
type reading struct {
	Contact health.Contact
	Took    time.Duration
}

// readings are kept by node. One that could not be asked is Untried, or missing.
type readings map[string]reading

// ignoresPing reports whether a BMC can be pinged, and does not answer.
func (r Reader) ignoresPing(ctx context.Context, uuid string) bool {
	ctx, cancel := context.WithTimeout(ctx, pingTime)
	defer cancel()

	err := r.Ping(ctx, uuid)
	return err != nil && !errors.Is(err, errors.ErrUnsupported)
}

// read begins with a ping, only so that a dead BMC fails quickly. An answered ping proves nothing.
func (r Reader) read(ctx context.Context, uuid string) reading {
	ctx, cancel := context.WithTimeout(ctx, readTime)
	defer cancel()

	began := time.Now()
	if r.ignoresPing(ctx, uuid) {
		return reading{Contact: health.Silent}
	}
	contact := r.Read(ctx, uuid)
	if contact == health.NoSession { // that says nothing about this conductor
		return reading{}
	}
	return reading{Contact: contact, Took: time.Since(began)}
}

// readWithin reads a BMC again and again while it is silent, until the time is over.
func (r Reader) readWithin(ctx context.Context, uuid string, limit time.Duration) reading {
	end := time.Now().Add(limit)
	for {
		result := gather(ctx, []string{uuid}, time.Until(end), r.read)[uuid]
		again := result.Contact == health.Silent && time.Until(end) > retryPause
		if !again || !ctxtime.Sleep(ctx, retryPause) {
			return result
		}
	}
}

// gather asks for all nodes at the same time. One that takes longer than wait counts as silent. It is left to finish,
// because an interrupted login would keep a session of the BMC.
func gather(ctx context.Context, nodes []string, wait time.Duration, ask func(context.Context, string) reading) readings {
	all := readings{}
	results := make(chan readings, len(nodes))
	for _, uuid := range nodes {
		all[uuid] = reading{Contact: health.Silent}
		go func() { results <- readings{uuid: ask(ctx, uuid)} }()
	}

	late := time.After(wait)
	for range nodes {
		select {
		case one := <-results:
			maps.Copy(all, one)
		case <-late:
			return all
		}
	}
	return all
}
