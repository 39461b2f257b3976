// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"strings"
)

// ErrNoPath says that a call was not sent, because neither the member's port nor any detour answers.
var ErrNoPath = errors.New("no path leads to the conductor that should be asked")

// Diversion is the way that the calls to a member take while its own port does not answer. The zero value says that there is none.
type Diversion struct {
	Router *Router // over a Detour
	Route  string  // see Route
}

func (d Diversion) call(ctx context.Context, body []byte) ([]byte, error) {
	if d.Router == nil {
		return nil, ErrNoPath
	}
	return d.Router.Call(ctx, d.Route, body)
}

// Divert replaces the diversions, by the members' addresses. Calls under way stay on their path, and so do their cancellations (S6).
func (r *Router) Divert(all map[string]Diversion) {
	for addr := range r.diverted.Range {
		if _, still := all[addr.(string)]; !still {
			r.diverted.Delete(addr)
		}
	}
	for addr, d := range all {
		r.diverted.Store(addr, d)
	}
}

// Carrier takes packets to members by name, over another port than the router's. They may be lost.
type Carrier interface {
	// Carry sends a packet to the member next, which passes it on unless it is the target. It never waits.
	Carry(next, target string, packet []byte)
	// Handle sets the handler for incoming packets.
	Handle(fn func(packet []byte))
}

// Detour is a Transport over a Carrier. Its addresses are routes, so an answer returns the way that its call has come.
type Detour struct {
	Carrier
	Name string // of this member
}

// routeSeparator is in no name.
const routeSeparator = "\x00"

// Route is the address of a member on a Detour. through names the member that passes the packets on; "" = none does.
func Route(through, target string) string { return through + routeSeparator + target }

// Addr implements Transport. It is empty, because Send puts the way back in its place.
func (Detour) Addr() string { return "" }

// Send implements Transport.
func (d Detour) Send(route string, b []byte) {
	through, target, _ := strings.Cut(route, routeSeparator)
	back := Route(through, d.Name)
	packet := append(binary.AppendUvarint(nil, uint64(len(back))), back...)
	frames := b[1:] // after the length of the empty address
	d.Carry(cmp.Or(through, target), target, append(packet, frames...))
}

// Drop implements Transport.
func (Detour) Drop(string) {}

// Close implements Transport. The carrier's connections are not its own.
func (Detour) Close() error { return nil }
