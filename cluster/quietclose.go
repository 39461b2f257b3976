// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"io"
	"sync/atomic"

	"google.golang.org/grpc"
)

// quietClose is a stream that ends without an error if this side has closed it.
//
// After an error, protoactor ends whichever stream it has to that address by then. So a stream that was dropped while it dialed would
// connect, close, and end its successor, which would do the same to the next. All packets would be lost for as long as that goes on.
type quietClose struct {
	grpc.ClientStream
	closed atomic.Bool
	broken atomic.Bool // a send has failed: protoactor closes such a stream too, but replaces it only after the error
}

// closeQuietly is a grpc.StreamClientInterceptor.
func closeQuietly(
	ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string, open grpc.Streamer, options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	stream, err := open(ctx, desc, conn, method, options...)
	if err != nil {
		return nil, err
	}
	return &quietClose{ClientStream: stream}, nil
}

// SendMsg implements grpc.ClientStream.
func (s *quietClose) SendMsg(m any) error {
	err := s.ClientStream.SendMsg(m)
	if err != nil {
		s.broken.Store(true)
	}
	return err
}

// CloseSend implements grpc.ClientStream.
func (s *quietClose) CloseSend() error {
	s.closed.Store(true)
	return s.ClientStream.CloseSend()
}

// RecvMsg implements grpc.ClientStream.
func (s *quietClose) RecvMsg(m any) error {
	err := s.ClientStream.RecvMsg(m)
	dropped := s.closed.Load() && !s.broken.Load()
	if err != nil && dropped {
		return io.EOF
	}
	return err
}
