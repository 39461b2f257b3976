// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/console/stream"
	"ferrite/node"
)

// rig is the conductors c1 and c2 and one machine. Nothing runs in the background: a test does the periodic work itself.
type rig struct {
	t        *testing.T
	ctx      context.Context
	n        *node.Node
	c1, c2   *Service
	failover atomic.Bool // c1 is dead, and c2 owns the node
	mute     atomic.Bool // calls are carried out, but their answers are lost
	full     atomic.Bool

	bmc.LineSink
	forced bool
	typed  []byte
	closes int
}

func newRig(t *testing.T) *rig {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	r := &rig{t: t, ctx: ctx, n: &node.Node{UUID: "n", ConsoleWanted: true, ConsoleEnabled: true, Owner: node.Owner{Name: "c1"}}}
	r.c1, r.c2 = r.service("c1", t.TempDir()), r.service("c2", t.TempDir())
	r.c1.Track(&node.Node{UUID: "n"}, "") // it is being enabled
	r.open(r.c1)
	return r
}

func (r *rig) service(name, dir string) *Service {
	s, err := New(Config{
		Settings: Settings{LogMax: "1MB", MaxViewers: 3}, Name: name, Dir: dir, Peers: r, Logger: slog.New(slog.DiscardHandler),
		Node: func(string) (*node.Node, bool) { return r.n, true }, Wake: func(string) {}, DiskFull: r.full.Load,
	})
	require.NoError(r.t, err)
	return s
}

func (r *rig) open(s *Service) {
	s.Track(r.n, "")
	require.NoError(r.t, s.Open(r.ctx, r.n, r, nil))
}

func (r *rig) Owner(*node.Node) string {
	return map[bool]string{false: "c1", true: "c2"}[r.failover.Load()]
}
func (r *rig) Successor(*node.Node) string { return "c2" }
func (r *rig) Digest() uint64              { return 0 }

func (r *rig) Call(ctx context.Context, to string, body []byte) ([]byte, error) {
	if to == "c1" && r.failover.Load() {
		return nil, errNoAnswer
	}
	body = map[string]*Service{"c1": r.c1, "c2": r.c2}[to].Serve(nil)(ctx, body)
	if r.mute.Load() {
		return nil, errNoAnswer
	}
	return body, nil
}

func (r *rig) OpenLine(_ context.Context, _ *node.Node, _ bmc.Permit, s bmc.LineSink, force bool) (bmc.Line, error) {
	r.LineSink, r.forced = s, force
	return r, nil
}

// Write has a short queue.
func (r *rig) Write(b []byte) int {
	b = b[:min(len(b), 700)]
	r.typed = append(r.typed, b...)
	return len(b)
}

func (r *rig) Break()            { r.typed = append(r.typed, "<break>"...) }
func (r *rig) Close()            { r.closes++ }
func (r *rig) print(text string) { r.Output([]byte(text)) }

func (r *rig) attach(s *Service, user string) stream.Viewer {
	v, err := s.Attach(stream.Attachment{Node: "n", User: user, Mode: stream.Write, MayWrite: true})
	require.NoError(r.t, err)
	return v
}

func (r *rig) input(v stream.Viewer, text string) error {
	return v.Send(r.ctx, stream.Command{Type: stream.InputCommand, Data: []byte(text)})
}

// next returns one batch of events as output, [markers] and <state mode>.
func (r *rig) next(v stream.Viewer) (seen string) {
	events, err := v.Next(r.ctx)
	require.NoError(r.t, err)
	for _, e := range events {
		if seen += string(e.Data); e.Status != nil {
			seen += fmt.Sprintf("<%s %s>", e.State, e.Mode)
		} else if e.Text != "" {
			seen += "[" + e.Text + "]"
		}
	}
	return seen
}

func (r *rig) log() string {
	records, err := r.c2.Log(r.ctx, []string{"c1", "c2"}, "n", time.Time{})
	require.NoError(r.t, err)
	return string(stream.Text(records))
}
