// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"bytes"
	"context"
	"encoding/json"
	"time"
)

// readPrefix begins a call and its answer.
const readPrefix = "read BMCs: "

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
		if !decode(body, &nodes) {
			return next(ctx, body)
		}

		all := gather(ctx, nodes[:min(len(nodes), mostAsked)], readTime, r.read)
		return encode(reply{all, w.Report().misses})
	}
}

// ask has a peer read nodes that have failed here. A silent peer is no witness.
func (cfg *Config) ask(ctx context.Context, peer string, nodes []string) (r reply) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()

	body, err := cfg.Call(ctx, peer, encode(nodes))
	if err != nil || !decode(body, &r) {
		return reply{}
	}
	return r
}

func encode(value any) []byte {
	b, _ := json.Marshal(value) // the types of this file always encode
	return append([]byte(readPrefix), b...)
}

// decode reports whether b is a result of encode.
func decode(b []byte, value any) bool {
	b, ours := bytes.CutPrefix(b, []byte(readPrefix))
	return ours && json.Unmarshal(b, value) == nil
}
