// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"ferrite/internal/testkit/testwait"
)

// heldCable counts dials, and holds them until the peer is back.
type heldCable struct {
	Cable
	dials atomic.Int32
	back  chan struct{}
}

func (c *heldCable) Dial(ctx context.Context, address string) (net.Conn, error) {
	c.dials.Add(1)
	<-c.back
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

// A conductor closes its port before it leaves the gossip, so its peers may be dialing when they drop it.
func TestAStreamDroppedWhileItDialsSparesTheNext(t *testing.T) { // S20
	if ranApart(t) {
		return
	}
	cable := &heldCable{back: make(chan struct{})}
	here, err := Remote(cable, "127.0.0.1:0", nil)
	require.NoError(t, err)
	r := serving(t, here)
	there, err := Remote(nil, "127.0.0.1:0", nil)
	require.NoError(t, err)
	serving(t, there)

	here.Send(there.Addr(), r.top())
	testwait.Until(t, "the first dial", func() bool { return cable.dials.Load() == 1 })
	r.Gone(there.Addr())
	close(cable.back)
	testwait.Until(t, "the second dial", func() bool { return cable.dials.Load() > 1 })

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for i := 0; i < 100 && err == nil; i++ {
		_, err = r.Call(ctx, there.Addr(), []byte("call"))
	}
	assert.EqualValues(t, 2, cable.dials.Load())
	require.NoError(t, err)
}

type cutStream struct{ grpc.ClientStream }

func (cutStream) SendMsg(any) error { return net.ErrClosed }
func (cutStream) RecvMsg(any) error { return net.ErrClosed }
func (cutStream) CloseSend() error  { return nil }

func TestABrokenStreamKeepsItsError(t *testing.T) {
	s := &quietClose{ClientStream: cutStream{}}
	require.ErrorIs(t, s.RecvMsg(nil), net.ErrClosed)

	require.Error(t, s.SendMsg(nil))
	require.NoError(t, s.CloseSend())
	require.ErrorIs(t, s.RecvMsg(nil), net.ErrClosed)
}
