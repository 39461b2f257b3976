// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	pingTime  = 2 * time.Second
	callTime  = pingTime + 3*time.Second
	mostPings = subnetsPerRound * 2 * sampleSize // witnesses and suspects
)

// callPrefix begins a call and its answer. A member of 0.5.0 takes the call for a malformed request for a node.
const callPrefix = "ping BMCs: "

// Ping returns nil if a node's BMC answers without a login, and errors.ErrUnsupported if it cannot be asked.
type Ping func(ctx context.Context, uuid string) error

// answers says by node whether its BMC has answered one conductor. A node that could not be asked is missing.
type answers map[string]bool

// silent reports whether a BMC was asked in vain.
func (a answers) silent(uuid string) bool {
	answered, asked := a[uuid]
	return asked && !answered
}

// all pings the nodes at the same time.
func (ping Ping) all(ctx context.Context, nodes []string) answers {
	ctx, cancel := context.WithTimeout(ctx, pingTime)
	defer cancel()

	results := make([]error, len(nodes))
	var pings sync.WaitGroup
	for i, uuid := range nodes {
		pings.Go(func() { results[i] = ping(ctx, uuid) })
	}
	pings.Wait()

	out := answers{}
	for i, err := range results {
		if !errors.Is(err, errors.ErrUnsupported) {
			out[nodes[i]] = err == nil
		}
	}
	return out
}

// Serve returns a handler that pings BMCs for peers, and passes all other calls to next. A call names nodes, and never
// an address.
func Serve(ping Ping, next func(context.Context, []byte) []byte) func(context.Context, []byte) []byte {
	return func(ctx context.Context, body []byte) []byte {
		if !bytes.HasPrefix(body, []byte(callPrefix)) {
			return next(ctx, body)
		}
		nodes := decode[[]string](body)
		return encode(ping.all(ctx, nodes[:min(len(nodes), mostPings)]))
	}
}

func encode[T []string | answers](value T) []byte {
	b, _ := json.Marshal(value) // these types always encode
	return append([]byte(callPrefix), b...)
}

// decode returns nil for anything but a result of encode.
func decode[T []string | answers](b []byte) (value T) {
	b, ours := bytes.CutPrefix(b, []byte(callPrefix))
	if !ours || json.Unmarshal(b, &value) != nil {
		return nil
	}
	return value
}

// comparison is the result of one round.
type comparison struct {
	here  answers
	peers map[string]answers // by name; they were asked only about BMCs that are silent here
}

// finding is what a comparison says about one BMC.
type finding int

const (
	unasked     finding = iota // it cannot be pinged
	reached                    // it answers this conductor
	dead                       // it answers nobody
	unwitnessed                // it is silent here, and no peer has tried it
	missed                     // it answers a peer, but not this conductor
)

func (c comparison) of(uuid string) finding {
	switch answered, asked := c.here[uuid]; {
	case !asked:
		return unasked
	case answered:
		return reached
	}

	result := unwitnessed
	for _, peer := range c.peers {
		if peer[uuid] {
			return missed
		}
		if peer.silent(uuid) {
			result = dead
		}
	}
	return result
}

// having returns those of the nodes that have a finding.
func (c comparison) having(f finding, nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(uuid string) bool { return c.of(uuid) != f })
}

// compare pings the nodes here, then at the peers, and then here again. So a BMC that loses or regains its power
// during the round does not count as missed.
func (cfg *Config) compare(ctx context.Context, nodes []string) comparison {
	c := comparison{here: cfg.Ping.all(ctx, nodes)}
	if silent := c.having(unwitnessed, nodes); len(silent) > 0 {
		c.peers = cfg.askPeers(ctx, silent)
	}
	maps.Copy(c.here, cfg.Ping.all(ctx, c.having(missed, nodes)))
	return c
}

func (cfg *Config) askPeers(ctx context.Context, nodes []string) map[string]answers {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()

	peers := cfg.peers()
	replies := make([][]byte, len(peers))
	var calls sync.WaitGroup
	for i, m := range peers {
		calls.Go(func() { replies[i], _ = cfg.Call(ctx, m.Name, encode(nodes)) }) // a silent peer is no witness
	}
	calls.Wait()

	out := map[string]answers{}
	for i, m := range peers {
		out[m.Name] = decode[answers](replies[i])
	}
	return out
}
