// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"ferrite/node"
)

// takeoverStep keeps the first deployments running until the last one has been accepted.
const takeoverStep = 2 * time.Second

// DeployTakeover kills one of three conductors while all machines are being installed. Each round has a new cluster.
func DeployTakeover(ctx context.Context, cfg DeployConfig) (*Report, error) {
	r := newReport("deploy-takeover", cfg.BMCs, cfg.Rounds)
	r.Notes = append(r.Notes, fmt.Sprintf("One of three conductors gets SIGKILL when the last request has been accepted; it owns about a third of the nodes. "+
		"Machines and requests use a survivor. A deployment has moved on when its new owner has finished a part of a step, "+
		"or the agent has accepted a step from it. A step takes the agent %s. Times count from the kill.", takeoverStep), inventoryNote)
	row := r.row("ferrite, owner killed", "")
	var curves []Curve
	for range cfg.Rounds {
		s := &installation{ctx: ctx, cfg: cfg, crew: crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir}, curves: curves}
		err := s.begin(s.startCluster, takeoverStep)
		if err == nil {
			err = s.killOwner(row)
		}
		if s.close(); err != nil {
			return nil, err
		}
		curves = s.curves
	}
	r.sum()
	r.Charts = []Chart{{
		Name: "takeover", Title: "Deployments of a killed conductor",
		X: "seconds after the kill", Y: "share that has moved on", Share: true, Steps: true, Curves: curves,
	}}
	return r, nil
}

// startCluster starts s.cluster. The first member serves the machines.
func (s *installation) startCluster(c setup) (url string, err error) {
	c.Interval = time.Hour
	if s.cluster, _, err = s.crew.hireMembers(c); err != nil {
		return "", err
	}
	s.at = s.cluster[0]
	return "http://" + net.JoinHostPort(memberHost(0), "6385"), nil
}

func (s *installation) killOwner(row *Row) error {
	const victim = members - 1
	if err := s.inspect(); err != nil {
		return err
	}
	if err := s.each(s.setImage); err != nil {
		return err
	}
	if err := s.each(func(i int) error { return s.api.SetProvision(s.ctx, ident(i), "active") }); err != nil {
		return err
	}
	s.cfg.say("killing %s", name(victim))
	s.cluster[victim].kill()
	killed := time.Now()
	resumed, err := s.at.ask(request{Do: "resumed", To: name(victim)})
	if err != nil {
		return err
	}
	s.addCurve(resumed.Values, len(resumed.Values))
	row.Note = resumed.Text
	_, failed, err := s.watch(killed)
	if err != nil {
		return err
	}
	row.add("seconds_to_last_active", time.Since(killed).Seconds())
	ledgers, err := s.yard.ask(request{})
	row.add("deploys_taken_over", float64(len(resumed.Values)))
	row.add("moved_on_p50_s", percentile(resumed.Values, 50))
	row.add("moved_on_max_s", slices.Max(resumed.Values))
	row.add("steps_run_twice", float64(ledgers.Count))
	row.add("extra_boots", float64(ledgers.Lost))
	row.add("failed", float64(len(failed)))
	if len(failed) > 0 {
		row.Note = failed[0]
	}
	return err
}

// resumed returns, in ascending order, the seconds until each flow of a dead conductor has moved on.
func (m *member) resumed(ctx context.Context, dead string) (a reply, _ error) {
	began, stalled := time.Now(), map[string]*node.Intent{}
	m.c.Store().Nodes(nil, func(n *node.Node) bool {
		if i := cmp.Or(n.Intent, n.Paused); i != nil && n.Owner.Name == dead {
			stalled[n.UUID] = i
		}
		return true
	})
	if len(stalled) == 0 {
		return a, errors.New("the killed conductor had no running deployment: raise --bmcs")
	}
	err := await(ctx, longest, func() bool {
		for id, was := range stalled {
			n, _ := m.c.Store().Node(id)
			switch i := cmp.Or(n.Intent, n.Paused); {
			case i != nil && n.Owner.Name == dead: // its last entries may arrive after its death
				stalled[id] = i
			case i == nil || i.Part != was.Part || len(i.Steps) != len(was.Steps) || i.Task != was.Task || i.Waits == node.WaitPerson:
				a.Text = fmt.Sprintf("the last to move on was in phase %q", was.Phase)
				a.Values = append(a.Values, time.Since(began).Seconds())
				delete(stalled, id)
			}
		}
		return len(stalled) == 0
	})
	return a, err
}
