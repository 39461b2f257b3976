// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"slices"

	"ferrite/httpapi/internal/limits"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// Limits bound the resources that clients can consume. A zero field is the default of its setting.
type Limits = limits.Limits

// Stats are a server's figures for metrics.
type Stats = limits.Stats

// NoStats returns the stats of a server that has not started: every reason at 0.
func NoStats() Stats { return limits.NoStats() }

// Stats reads the counters.
func (s *Server) Stats() Stats {
	stats := s.gate.Stats()
	stats.Watchers, stats.BlindLists = s.watches.Waiters(), s.blind.Found.Load()
	return stats
}

// Update applies new limits. If one is invalid, the error names it and nothing changes.
func (s *Server) Update(l Limits) error { return s.gate.Update(l) }

// rank returns the request's priority. A request refused before routing has the record rank.
func (r *request) rank() node.Rank {
	if r.route == nil {
		return node.RankRecord
	}
	return r.route.rank
}

// leave releases the request's work slot before it waits for something else.
func (r *request) leave() { r.slot.Leave() }

// checkBody refuses a body that no parser should see.
func (r *request) checkBody() error {
	if r.unread {
		return nil
	}
	return r.conn.CheckBody(&r.ctx.Request)
}

// readLargeBody reads the body of an authorized provision request. That can take minutes, so the replica, a token and the policy
// are checked again.
func (r *request) readLargeBody() (err error) {
	if !slices.Contains([]string{provisionPath, deployPath, rebuildPath, checkDeployPath}, r.route.path) { // another path with the same end
		return limits.ErrDriveSize
	}
	project := r.who.Project
	if r.who.System {
		project = ""
	}
	if r.release, err = r.s.gate.ReadLarge(r.ctx, r.body, project); err != nil {
		return err
	}
	r.unread = false
	if err := r.checkBody(); err != nil {
		return err
	}
	if err := r.s.fresh(r); err != nil {
		return err
	}
	if err := r.recheck(); err != nil {
		return err
	}
	return r.authorize()
}

// endLargeBody gives up a large body, read or not.
func (r *request) endLargeBody() {
	if r.unread {
		r.conn.SkipLarge(r.ctx)
	}
	if r.release != nil {
		r.release()
	}
	r.unread, r.release = false, nil
}

// chargeAnswer charges the answer to the memory budget, and hands its parts to the connection unless the status has changed since.
func (r *request) chargeAnswer() {
	err := r.conn.HoldResponse(r.ctx)
	if err == nil && r.parts != nil && r.ctx.Response.StatusCode() == http.StatusOK {
		err = r.conn.SendParts(r.ctx, r.parts)
	}
	if r.parts = nil; err != nil {
		r.fail(err)
	}
}

// checkBesideDrive refuses a large provision request whose bulk is not the content of a config drive.
func (r *request) checkBesideDrive(args map[string]any) error {
	if len(r.ctx.PostBody()) <= limits.MaxBesideDrive {
		return nil
	}
	if !wire.IsDriveURL(args["configdrive"]) {
		args = node.Without(args, "configdrive")
	}
	if len(wire.AppendValue(nil, args)) > limits.MaxBesideDrive {
		return limits.ErrDriveSize
	}
	return nil
}
