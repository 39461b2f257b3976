// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
)

// apiClient is a keep-alive connection with just enough HTTP/1.1 for the conductor's answers. It shares the server's cores and
// heap, where net/http's client would cost more than the requests that are measured (ADR 39).
type apiClient struct {
	conn          net.Conn
	host          string
	authorization string // "" = none
	in            *bufio.Reader
	out           []byte
	etag          []byte // of the last answer
	streams       bool   // its caller reads the body of its one answer
	stop          func() bool
}

// dial opens a connection that closes when ctx ends.
func (s *apiCaller) dial(ctx context.Context) (*apiClient, error) {
	host := s.hosts[int(s.dialed.Add(1))%len(s.hosts)]
	dial := new(net.Dialer).DialContext
	if s.tls != nil {
		dial = (&tls.Dialer{Config: s.tls}).DialContext
	}
	c, err := dial(ctx, "tcp", host)
	if err != nil {
		return nil, err
	}
	return &apiClient{
		conn: c, host: host, authorization: s.authorization, in: bufio.NewReader(c), stop: context.AfterFunc(ctx, func() { _ = c.Close() }),
	}, nil
}

func (c *apiClient) close() {
	c.stop()
	_ = c.conn.Close()
}

// readBuffers are large, so that a long answer takes few system calls.
var readBuffers = sync.Pool{New: func() any { return new([256 << 10]byte) }}

// do sends a request and reads its whole answer. Of a stream it reads only the header.
func (c *apiClient) do(x apiRequest) error {
	if x.lock != nil {
		x.lock.Lock()
		defer x.lock.Unlock()
	}
	if err := c.send(x); err != nil {
		return err
	}
	status, length, err := c.readHeader()
	switch {
	case err != nil:
	case status != x.status:
		text, _ := c.in.Peek(min(length, 300))
		err = fmt.Errorf("%s %s: wanted %d, found %d: %s", x.method, x.path, x.status, status, text)
	case x.into != nil:
		x.into.Reset()
		_, err = io.CopyN(x.into, c.in, int64(length))
	case length <= c.in.Size():
		_, err = c.in.Discard(length)
	default:
		buffer := readBuffers.Get().(*[256 << 10]byte)
		defer readBuffers.Put(buffer)
		for n := 0; length > 0 && err == nil; length -= n {
			n, err = c.in.Read(buffer[:min(length, len(buffer))])
		}
	}
	return err
}

func (c *apiClient) send(x apiRequest) error {
	c.out = c.out[:0]
	c.add(x.method, " ", x.path, " HTTP/1.1\r\nHost: ", c.host,
		"\r\nUser-Agent: ferrite-bench\r\nX-OpenStack-Ironic-API-Version: 1.80\r\nContent-Type: application/json\r\n")
	if c.authorization != "" {
		c.add("Authorization: ", c.authorization, "\r\n")
	}
	if x.ifNoneMatch != "" {
		c.add("If-None-Match: ", x.ifNoneMatch, "\r\n")
	}
	if x.body != "" {
		c.add("Content-Length: ", strconv.Itoa(len(x.body)), "\r\n")
	}
	c.add("\r\n", x.body)
	_, err := c.conn.Write(c.out)
	return err
}

func (c *apiClient) add(texts ...string) {
	for _, text := range texts {
		c.out = append(c.out, text...)
	}
}

func (c *apiClient) readHeader() (status, length int, err error) {
	c.etag = c.etag[:0]
	for err == nil {
		var line []byte
		if line, err = c.in.ReadSlice('\n'); err != nil || len(line) <= 2 {
			break
		}
		switch name, value, _ := bytes.Cut(line[:len(line)-2], []byte(" ")); string(name) {
		case "HTTP/1.1":
			status, err = strconv.Atoi(string(value[:min(3, len(value))]))
		case "Content-Length:":
			length, err = strconv.Atoi(string(value))
		case "ETag:":
			c.etag = append(c.etag, value...)
		case "Transfer-Encoding:":
			if !c.streams {
				err = fmt.Errorf("wanted an answer with Content-Length, found Transfer-Encoding %s", value)
			}
		}
	}
	return status, length, err
}

// withNetHTTP runs a case of GET requests with the client that Go programs use.
func withNetHTTP(run apiRun) apiRun {
	return func(ctx context.Context, s *apiSite, row *Row) error {
		s.netHTTP = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: s.Clients + 64, DisableCompression: true}}
		defer func() { s.netHTTP.CloseIdleConnections(); s.netHTTP = nil }()
		return run(ctx, s, row)
	}
}

func (s *apiCaller) getWithNetHTTP(ctx context.Context, path string) error {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.hosts[0]+path, nil)
	if err != nil {
		return err
	}
	q.Header.Set("X-OpenStack-Ironic-API-Version", "1.80")
	q.Header.Set("Content-Type", "application/json")
	r, err := s.netHTTP.Do(q)
	if err != nil {
		return err
	}
	defer r.Body.Close()
	if r.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: wanted 200, found %s", path, r.Status)
	}
	_, err = io.Copy(io.Discard, r.Body)
	return err
}
