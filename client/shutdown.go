// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"math"
	"net/http"
	"time"

	"ferrite/node"
)

// PowerRestore is the Target of a power job that does what RestorePower does.
const PowerRestore = string(node.PowerRestore)

// Shutdown is a power-off that does not depend on the machine's system, or that lasts.
type Shutdown struct {
	Soft       bool          // the system is asked first
	ForceAfter time.Duration // with Soft: then the power is cut; 0 = never, or with KeepOff after soft_power_off_timeout
	KeepOff    string        // why nothing may start the machine until RestorePower; "" = anything may
}

// Job returns the job that does it to many nodes, without its selector.
func (s Shutdown) Job() JobRequest {
	q := JobRequest{Verb: "power", Target: string(node.PowerOff), Args: map[string]any{}}
	if s.Soft {
		q.Target = string(node.SoftPowerOff)
	}
	if s.ForceAfter != 0 {
		q.Args["force_after"] = math.Ceil(s.ForceAfter.Seconds())
	}
	if s.KeepOff != "" {
		q.Args["keep_off"] = s.KeepOff
	}
	return q
}

// ShutDown asks for a shutdown. With KeepOff, a busy node accepts it too, and its machine goes off as soon as that is safe.
func (c *Client) ShutDown(ctx context.Context, ident string, s Shutdown) error {
	q := s.Job()
	return c.requestPower(ctx, ident, node.With(q.Args, "target", q.Target))
}

// RestorePower lets a machine that is kept off be started again, and starts it if it ran. If it skips one that ran, because of
// maintenance or interrupted work, the node's last_error says so. It is refused if the machine is kept off for different reasons.
func (c *Client) RestorePower(ctx context.Context, ident string) error {
	return c.requestPower(ctx, ident, map[string]any{"target": PowerRestore})
}

// EndStop is RestorePower for one reason. The machine stays kept off if it has another.
func (c *Client) EndStop(ctx context.Context, ident, reason string) error {
	return c.requestPower(ctx, ident, map[string]any{"target": PowerRestore, "reason": reason})
}

func (c *Client) requestPower(ctx context.Context, ident string, body map[string]any) error {
	if c.breaksUpdate {
		body["allow_broken_update"] = true
	}
	return c.keyed(ctx).call(ctx, http.MethodPut, nodePath(ident, "states", "power"), body, nil)
}
