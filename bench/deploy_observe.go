// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"ferrite/client"
	"ferrite/node"
)

// Power requests rotate over several idle nodes, so that none waits for the lock of the previous request.
const spareNodes = 16

func spareName(i int) string { return fmt.Sprintf("spare%d", i%spareNodes) }

func (s *installation) enrollSpares() error {
	for i := range spareNodes {
		if _, err := s.api.CreateNode(s.ctx, client.NewNode{Name: spareName(i), Driver: "fake-hardware"}); err != nil {
			return err
		}
	}
	return nil
}

// powerRound installs all machines while power requests are timed. It is separate so that their cost is not counted as the deployments'.
func (s *installation) powerRound(row *Row) error {
	if err := s.each(s.setImage); err != nil {
		return err
	}
	stop := s.probePower()
	var failed []string
	err := s.each(func(i int) error { return s.api.SetProvision(s.ctx, ident(i), "active") })
	if err == nil {
		_, failed, err = s.watch(time.Now())
	}
	times, errPower := stop()
	row.add("power_p99_ms", percentile(times, 99))
	if len(failed) > 0 {
		return fmt.Errorf("%d deployments failed beside the power requests, first %s", len(failed), failed[0])
	}
	if err := cmp.Or(err, errPower); err != nil {
		return err
	}
	return s.undeploy()
}

// probePower sends power requests until stop is called, which returns their sorted latencies in ms.
func (s *installation) probePower() (stop func() ([]float64, error)) {
	ctx, cancel := context.WithCancel(s.ctx)
	var times []float64
	done := make(chan error, 1)
	go func() {
		for i := 0; ; i++ {
			began := time.Now()
			err := s.api.SetPower(s.ctx, spareName(i), node.PowerOn, 0)
			times = append(times, time.Since(began).Seconds()*1e3)
			if err != nil || pause(ctx, lookEvery) != nil {
				done <- err
				return
			}
		}
	}()
	return func() ([]float64, error) {
		cancel()
		err := <-done
		slices.Sort(times)
		return times, err
	}
}

// chartActive adds a curve of the times at which the nodes became active.
func (s *installation) chartActive(start time.Time) error {
	nodes, err := s.api.ListNodes(s.ctx, client.Query{Fields: []string{"provision_state", "provision_updated_at"}})
	if err != nil {
		return err
	}
	var seconds []float64
	for _, n := range nodes {
		if n.ProvisionState == node.Active && n.ProvisionUpdatedAt != nil {
			seconds = append(seconds, n.ProvisionUpdatedAt.Sub(start).Seconds())
		}
	}
	slices.Sort(seconds)
	s.addCurve(seconds, s.cfg.BMCs)
	return nil
}

// addCurve adds a round's cumulative distribution of sorted times.
func (s *installation) addCurve(seconds []float64, total int) {
	c := s.nextCurve()
	c.X = seconds
	for i := range seconds {
		c.Y = append(c.Y, float64(i+1)/float64(total))
	}
	s.curves = append(s.curves, c)
}

func (s *installation) nextCurve() Curve {
	return Curve{Name: fmt.Sprintf("round %d", len(s.curves)+1), Colour: len(s.curves) + 1}
}
