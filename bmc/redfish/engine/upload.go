// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
)

const (
	uploadPiece = 32 << 10 // all that an upload holds in memory
	lastPiece   = 512      // bytes of the file that wait for the last check of the permit

	permitPatience = 10 * time.Second // outlasts an election; bmcweb closes a connection that is silent for 15 s
	permitPause    = 200 * time.Millisecond
	drainPause     = 5 * time.Millisecond
	refusalWait    = time.Second // for an answer that explains why the BMC has stopped reading
)

var errRefusedEarly = errors.New("the BMC has answered before the end of the request")

// Upload is a POST whose body is a file between two short texts.
type Upload struct {
	Path        string
	ContentType string
	Head, Tail  []byte
	File        io.ReaderAt
	Size        int64 // of the file
}

// CutError is an upload that has ended before its last bytes were sent, so the BMC cannot have carried it out.
type CutError struct {
	URL        string
	Sent, Size int64 // bytes of the file
	Reason     string
}

// Error returns the text.
func (e *CutError) Error() string {
	return fmt.Sprintf("the upload to %s has ended after %d of %d bytes: %s", e.URL, e.Sent, e.Size, e.Reason)
}

// Upload streams a file to the BMC within Config.UploadTimeout. A BMC gets one upload at a time, which leaves its other slot to readings
// and commands. The file is sent again only if the BMC has rejected the session or redirected the request.
func (c *Client) Upload(ctx context.Context, by Caller, p bmc.Permit, u Upload) (Response, error) {
	if p == nil {
		return Response{}, bmc.ErrPermit
	}
	limit := c.e.cfg.UploadTimeout
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("redfish.upload_timeout (%s) is over", limit))
	defer cancel()
	turn := c.uploadTurn()
	if err := turn.acquire(ctx); err != nil {
		return Response{}, fmt.Errorf("another upload to this BMC has not ended: %w", err)
	}
	defer turn.release()
	x := newExchange(http.MethodPost, u.Path)
	defer x.free()
	x.permit, x.upload = p, &stream{Upload: u}
	x.StreamType, x.StreamLength = u.ContentType, int64(len(u.Head)+len(u.Tail))+u.Size
	return c.perform(ctx, by, x)
}

// uploadTurn makes the semaphore on first use, since most BMCs never get an upload.
func (c *Client) uploadTurn() semaphore {
	c.e.mu.Lock()
	defer c.e.mu.Unlock()
	if c.host.upload == nil {
		c.host.upload = make(semaphore, 1)
	}
	return c.host.upload
}

// stream is an upload on one connection.
type stream struct {
	Upload
	conn   *conn
	permit bmc.Permit
	stall  time.Duration // how long the BMC may take no data
	sent   int64         // bytes of the file
	whole  bool          // the last bytes may have left
}

// stream sends an upload and reads the answer, which may come first: BMCs refuse a login or a size as soon as they have the head.
// The connection is not used again.
func (c *Client) stream(ctx context.Context, k *conn, x *exchange) error {
	defer c.e.drop(k)
	defer context.AfterFunc(ctx, func() { _ = k.tcp.Close() })()
	s := x.upload
	*s = stream{Upload: s.Upload, conn: k, permit: x.permit, stall: c.e.cfg.ReadTimeout}
	c.e.requests.Add(1)
	_ = k.tcp.SetDeadline(time.Time{}) // a closed connection fails below
	x.in.Began, x.in.Headed = false, false

	writing, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	answer := make(chan error, 1)
	go func() {
		err := x.in.Read(k.Conn, x.limit)
		if err != nil || x.headSuffices() { // a refusal, or no answer can come any more
			stop(cmp.Or(err, errRefusedEarly))
			_ = k.tcp.Close()
		}
		answer <- err
	}()
	writeErr := s.write(writing, x.out)
	if writeErr != nil {
		_ = k.tcp.SetReadDeadline(time.Now().Add(refusalWait))
	}
	err := <-answer
	switch {
	case x.headSuffices(), err == nil && s.whole:
		return nil
	case ctx.Err() != nil:
		err = context.Cause(ctx)
	case writeErr != nil && (err == nil || !errors.Is(writeErr, net.ErrClosed)): // else the reader knows why it has closed the connection
		err = writeErr
	}
	if accepted := x.in.Headed; s.whole || accepted {
		return &ConnectionError{URL: c.url(x.Target), Err: fmt.Errorf("the BMC may have taken the image, but its answer is missing: %w", err), connected: true, sent: true}
	}
	return &CutError{URL: c.url(x.Target), Sent: s.sent, Size: s.Size, Reason: err.Error()} // not wrapped: a lost permit would have it repeated
}

// write sends the request. Only its last bytes make it a command, so those wait until the BMC has all others, and leave like any command:
// right after both checks of the permit, and with the short limit on retransmission (S10).
func (s *stream) write(ctx context.Context, head []byte) error {
	limitRetransmission(s.conn.tcp, s.stall) // the kernel also applies the limit to a BMC that pauses
	if err := s.put(ctx, slices.Concat(head, s.Head)); err != nil {
		return err
	}
	piece := make([]byte, uploadPiece)
	for bulk := s.Size - lastPiece; s.sent < bulk; {
		part := piece[:min(uploadPiece, bulk-s.sent)]
		if err := s.read(part); err != nil {
			return err
		}
		if err := s.put(ctx, part); err != nil {
			return err
		}
		s.sent += int64(len(part))
	}
	last := piece[:s.Size-s.sent]
	if err := s.read(last); err != nil {
		return err
	}
	if err := s.drain(ctx); err != nil {
		return err
	}
	limitRetransmission(s.conn.tcp, commandRetransmission)
	if err := s.renew(ctx); err != nil {
		return err
	}
	s.whole = true
	return s.send(slices.Concat(last, s.Tail))
}

// read fills part with the next bytes of the file.
func (s *stream) read(part []byte) error {
	if n, err := s.File.ReadAt(part, s.sent); n < len(part) {
		return fmt.Errorf("the image cannot be read: %w", err)
	}
	return nil
}

// put sends bytes under a permit that is still live, or that could be renewed.
func (s *stream) put(ctx context.Context, b []byte) error {
	if !s.permit.Live() {
		if err := s.renew(ctx); err != nil {
			return err
		}
	}
	return s.send(b)
}

func (s *stream) send(b []byte) error {
	_ = s.conn.tcp.SetWriteDeadline(time.Now().Add(s.stall)) // a closed connection fails below
	_, err := s.conn.Write(b)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return s.stalled()
	}
	return err
}

func (s *stream) stalled() error { return fmt.Errorf("the BMC has taken no data for %s", s.stall) }

// renew makes both checks of the permit, which renews it. Nothing is sent while the log is without a leader for a moment.
func (s *stream) renew(ctx context.Context) error {
	for began := time.Now(); ctx.Err() == nil; {
		err := bmc.CheckPermit(ctx, s.permit)
		if err == nil || time.Since(began) >= permitPatience {
			return err
		}
		ctxtime.Sleep(ctx, permitPause)
	}
	return context.Cause(ctx)
}

// drain waits until the BMC has acknowledged all that was written.
func (s *stream) drain(ctx context.Context) error {
	for least, since := unacknowledged(s.conn.tcp), time.Now(); least > 0; {
		if !ctxtime.Sleep(ctx, drainPause) {
			return context.Cause(ctx)
		}
		if left := unacknowledged(s.conn.tcp); left < least {
			least, since = left, time.Now()
		} else if time.Since(since) >= s.stall {
			return s.stalled()
		}
	}
	return nil
}
