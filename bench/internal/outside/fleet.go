// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/client"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// Clients is how many requests are under way at once.
const Clients = 8

const (
	stepLimit = 15 * time.Minute // for one step with the whole fleet
	pollPause = 100 * time.Millisecond
)

// ErrNodesRemain means that a turn could not delete its nodes.
var ErrNodesRemain = errors.New("delete the nodes named " + namePrefix + "* yourself")

// Turn is one measurement of one service.
type Turn struct {
	Protocol Protocol
	Machines int
	Quick    bool          // the machines answer after QuickDelay and switch at once, instead of being Typical
	Interval time.Duration // of the service's power sync
	Say      func(format string, args ...any)
}

// Fleet is the machines of a turn, and their nodes in the service.
type Fleet struct {
	Turn
	*machines
	service *Service
	api     *client.Client // repeats a request while the node is locked or the service is busy
	stop    func()         // ends the machines
}

// patient is the option of Fleet.api.
var patient = client.WithRetry(120, time.Second)

// Open starts the machines for an empty service. The caller must close the fleet.
func (t Turn) Open(ctx context.Context, s *Service) (*Fleet, error) {
	if err := s.CheckEmpty(ctx); err != nil {
		return nil, err
	}

	// The machines outlast an interruption, because a node cannot be deleted while it waits for its BMC.
	lasting, stop := context.WithCancel(context.WithoutCancel(ctx))
	m, err := t.startMachines(lasting)
	if err != nil {
		stop()
		return nil, err
	}
	return &Fleet{Turn: t, machines: m, service: s, api: s.client(patient), stop: stop}, nil
}

// Close stops the service, or deletes the nodes if somebody else has started it. Then it ends the machines.
func (f *Fleet) Close(ctx context.Context) error {
	defer f.stop()
	defer f.api.Close()

	if f.service.foreign {
		return f.remove(context.WithoutCancel(ctx))
	}
	f.service.Stop()
	return nil
}

// CheckEmpty refuses a service that has nodes.
func (s *Service) CheckEmpty(ctx context.Context) error {
	api := s.client()
	defer api.Close()

	for n, err := range api.Nodes(ctx, client.Query{PageSize: 1}) {
		if err != nil {
			return fmt.Errorf("%w; the bench needs a running service that asks for no login", err)
		}
		return fmt.Errorf("%s has nodes, such as %s: the bench would disturb them, so give it an empty service", s.url, cmp.Or(n.Name, n.UUID))
	}
	return nil
}

// request is sent for one node.
type request func(ctx context.Context, n client.NewNode) error

// step sends a request for each node, and then waits until done passes, unless that is nil. It returns the time for both.
func (f *Fleet) step(ctx context.Context, doing string, send request, done func() error) (time.Duration, error) {
	f.Say("%s %d nodes", doing, f.Machines)
	ctx, cancel := context.WithTimeout(ctx, stepLimit)
	defer cancel()
	start := time.Now()

	group, sending := errgroup.WithContext(ctx)
	group.SetLimit(Clients)
	for _, n := range f.nodes {
		if sending.Err() == nil {
			group.Go(func() error { return send(sending, n) })
		}
	}

	err := cmp.Or(group.Wait(), ctx.Err())
	if err == nil && done != nil {
		err = f.service.await(ctx, stepLimit, done)
	}
	if err != nil {
		return 0, fmt.Errorf("%s the nodes: %w", doing, err)
	}
	return time.Since(start), nil
}

// enroll creates the nodes without a network service.
func (f *Fleet) enroll(ctx context.Context) (time.Duration, error) {
	for _, n := range f.nodes {
		n.Fields["network_interface"] = "noop"
	}
	return f.create(ctx, f.api)
}

func (f *Fleet) create(ctx context.Context, api *client.Client) (time.Duration, error) {
	create := func(ctx context.Context, n client.NewNode) error {
		_, err := api.CreateNode(context.WithoutCancel(ctx), n) // an abandoned request could add its node after the cleanup
		return err
	}
	return f.step(ctx, "enrolling", create, nil)
}

// provision takes all nodes through a passing state to the wanted one.
func (f *Fleet) provision(ctx context.Context, verb string, passing, wanted node.State) (time.Duration, error) {
	send := func(ctx context.Context, n client.NewNode) error { return f.api.SetProvision(ctx, n.UUID, verb) }

	// Polling for a single node takes little from the service's work.
	query := client.Query{PageSize: 1, Filter: map[string]string{"provision_state": string(passing)}}
	nonePassing := func() error {
		for _, err := range f.api.Nodes(ctx, query) {
			return cmp.Or(err, fmt.Errorf("a node is still %s", passing))
		}
		return nil
	}

	took, err := f.step(ctx, string(passing), send, nonePassing)
	if err != nil {
		return 0, err
	}
	return took, f.confirm(ctx, string(wanted), func(n *client.Node) bool { return n.ProvisionState == wanted })
}

// switchOn returns the time until the last record shows it.
func (f *Fleet) switchOn(ctx context.Context) (time.Duration, error) {
	send := func(ctx context.Context, n client.NewNode) error { return f.api.SetPower(ctx, n.UUID, node.PowerOn, 0) }
	start := time.Now()

	if _, err := f.step(ctx, "switching on", send, f.allOn); err != nil {
		return 0, err
	}
	err := f.confirm(ctx, "on", func(n *client.Node) bool { return n.PowerState == node.PowerOn })
	return time.Since(start), err
}

// confirm waits until each record shows a step's outcome, and fails at the first that shows an error instead.
// It ignores nodes that others have added meanwhile.
func (f *Fleet) confirm(ctx context.Context, outcome string, shows func(*client.Node) bool) error {
	ctx, cancel := context.WithTimeout(ctx, stepLimit)
	defer cancel()

	fields := []string{"uuid", "name", "provision_state", "power_state", "console_enabled", "last_error"}
	for {
		nodes, err := f.api.ListNodes(ctx, client.Query{Fields: fields})
		if err != nil {
			return fmt.Errorf("waiting until all nodes are %s: %w", outcome, err)
		}

		behind := slices.DeleteFunc(nodes, func(n *client.Node) bool { return !strings.HasPrefix(n.Name, namePrefix) || shows(n) })
		if len(behind) == 0 {
			return nil
		}
		if n := behind[0]; n.LastError != "" {
			return fmt.Errorf("node %s is not %s: %s", n.Name, outcome, n.LastError)
		}
		ctxtime.Sleep(ctx, time.Second)
	}
}

// remove deletes the turn's nodes by the UUIDs that it has made up, and so never those of others.
func (f *Fleet) remove(ctx context.Context) error {
	send := func(ctx context.Context, n client.NewNode) error {
		if err := f.api.Delete(ctx, n.UUID); client.Status(err) != http.StatusNotFound {
			return err
		}
		return nil
	}

	if _, err := f.step(ctx, "deleting", send, nil); err != nil {
		return fmt.Errorf("%w; %w", err, ErrNodesRemain)
	}
	return nil
}
