// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"time"
)

const (
	askTimeout = 30 * time.Second // a real agent's
	mostRead   = 1 << 20
)

// ask sends one request, as soon as there is a slot for it.
func (f *Farm) ask(method, where string, header http.Header, body []byte) (status int, data []byte, err error) {
	return f.askWith(f.ctx, f.client, method, where, header, body)
}

// ask sends a request unless the agent ends first. The lookup of a machine that is off would take the token of its next boot.
func (p *process) ask(method, where string, header http.Header, body []byte) (status int, data []byte, err error) {
	f := p.m.farm
	return f.askWith(p.ctx, f.client, method, where, header, body)
}

// askAsFirmware looks for a file that a machine boots. Like the usual builds of iPXE, it follows no redirect to HTTPS.
func (f *Farm) askAsFirmware(where string) (status int, err error) {
	ipxe := *f.client
	ipxe.CheckRedirect = func(next *http.Request, via []*http.Request) error {
		if next.URL.Scheme != via[0].URL.Scheme || len(via) >= 10 {
			return errors.New("iPXE does not follow this redirect")
		}
		return nil
	}
	status, _, err = f.askWith(f.ctx, &ipxe, http.MethodHead, where, nil, nil)
	return status, err
}

func (f *Farm) askWith(ctx context.Context, client *http.Client, method, where string, header http.Header, body []byte) (status int, data []byte, err error) {
	if !local(where) {
		return 0, nil, errAway
	}
	select {
	case f.slots <- struct{}{}:
		defer func() { <-f.slots }()
	case <-ctx.Done():
		return 0, nil, ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, where, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	if header != nil {
		req.Header = header
	}
	res, err := client.Do(req)
	if err != nil {
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err
		}
		return 0, nil, err
	}
	defer res.Body.Close()
	data, err = io.ReadAll(io.LimitReader(res.Body, mostRead))
	return res.StatusCode, data, err
}
