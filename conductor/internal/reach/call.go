// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"time"

	"ferrite/inventory/health"
)

// A prefix begins a call and its answer. Release 0.6.0 knows only pings, and takes the other for a malformed request.
const (
	readPrefix = "read BMCs: "
	pingPrefix = "ping BMCs: "
)

const (
	callTime  = readTime + 3*time.Second
	mostAsked = subnetsPerRound * 2 * sampleSize // witnesses and suspects
)

// reply is the answer of a peer.
type reply struct {
	Readings readings
	Misses   int // its own nodes that only others can read
}

// Handler answers the call of another conductor.
type Handler = func(context.Context, []byte) []byte

// Serve returns a handler that reads BMCs for peers, and passes all other calls to next. A call names nodes, and never
// an address.
func (w *Watcher) Serve(r Reader, next Handler) Handler {
	return func(ctx context.Context, body []byte) []byte {
		var nodes []string
		switch {
		case decode(readPrefix, body, &nodes):
			all := gather(ctx, nodes[:min(len(nodes), mostAsked)], readTime, r.read)
			return encode(readPrefix, reply{all, w.Report().misses})
		case decode(pingPrefix, body, &nodes):
			answered := map[string]bool{}
			for uuid, x := range gather(ctx, nodes[:min(len(nodes), mostAsked)], readTime, r.ping) {
				if x.Contact != health.Untried {
					answered[uuid] = !x.noPing
				}
			}
			return encode(pingPrefix, answered)
		default:
			return next(ctx, body)
		}
	}
}

// ask has a peer read nodes that have failed here. A silent peer is no witness.
func (cfg *Config) ask(ctx context.Context, peer string, nodes []string, here readings) (r reply) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()

	body, err := cfg.Call(ctx, peer, encode(readPrefix, nodes))
	if err != nil || decode(readPrefix, body, &r) {
		return r
	}

	// The peer runs 0.6.0, and its ping can be compared only with a ping.
	nodes = slices.DeleteFunc(nodes, func(uuid string) bool { return !here[uuid].noPing })
	body, _ = cfg.Call(ctx, peer, encode(pingPrefix, nodes))
	var pings map[string]bool
	decode(pingPrefix, body, &pings)

	r.Readings = readings{}
	for uuid, answered := range pings {
		r.Readings[uuid] = reading{Contact: health.Silent}
		if answered {
			r.Readings[uuid] = reading{Contact: health.Answers, Took: readTime}
		}
	}
	return r
}

func encode(prefix string, value any) []byte {
	b, _ := json.Marshal(value) // the types of this file always encode
	return append([]byte(prefix), b...)
}

// decode reports whether b is a result of encode with this prefix.
func decode(prefix string, b []byte, value any) bool {
	b, ours := bytes.CutPrefix(b, []byte(prefix))
	return ours && json.Unmarshal(b, value) == nil
}
