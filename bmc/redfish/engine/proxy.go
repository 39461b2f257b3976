// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"bufio"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
)

const maxProxyAnswer = 32 << 10

// proxy is the HTTP proxy between the conductor and a BMC.
type proxy struct {
	address string // host:port
	login   string // value of Proxy-Authorization; "" = none
	err     error  // why it cannot be used
}

// proxyFor returns the proxy that HTTP_PROXY, HTTPS_PROXY and NO_PROXY name for a URL, nil if there is none.
func (e *Engine) proxyFor(target string) *proxy {
	u, err := url.Parse(target)
	if err == nil {
		u, err = e.proxies(u)
	}
	switch {
	case err != nil: // its text may quote a password
		return &proxy{err: fmt.Errorf("the proxy for %s cannot be determined: check HTTP_PROXY and HTTPS_PROXY", target)}
	case u == nil:
		return nil
	case u.Scheme != "http":
		return &proxy{err: fmt.Errorf("the proxy's URL begins with %s://: wanted http:// in HTTP_PROXY and HTTPS_PROXY", u.Scheme)}
	}
	p := &proxy{address: net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "80"))}
	if u.User != nil {
		password, _ := u.User.Password()
		p.login = "Basic " + base64.StdEncoding.EncodeToString([]byte(u.User.Username()+":"+password))
	}
	return p
}

// dial connects to the proxy, and for HTTPS through it to the BMC.
func (p *proxy) dial(ctx context.Context, dialer *net.Dialer, to Place) (net.Conn, error) {
	if p.err != nil {
		return nil, p.err
	}
	raw, err := dialer.DialContext(ctx, "tcp", p.address)
	if err == nil && !to.Plain {
		if err = p.tunnel(ctx, raw, to.String()); err != nil {
			_ = raw.Close()
		}
	}
	if err != nil {
		return nil, fmt.Errorf("proxy %s: %w", p.address, err)
	}
	return raw, nil
}

func (p *proxy) tunnel(ctx context.Context, raw net.Conn, to string) error {
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: to}, Host: to, Header: http.Header{"User-Agent": {"ferrite"}}}
	if p.login != "" {
		request.Header.Set("Proxy-Authorization", p.login)
	}
	if err := request.Write(raw); err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	// In TLS the client speaks first, so the buffer takes nothing from the tunnel.
	answer, err := http.ReadResponse(bufio.NewReader(io.LimitReader(raw, maxProxyAnswer)), request) //nolint:bodyclose // the body is the tunnel
	if err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	if answer.StatusCode/100 != 2 {
		return fmt.Errorf("it answers CONNECT with %d %s; check its login and rules, or list the BMC in NO_PROXY", answer.StatusCode, http.StatusText(answer.StatusCode))
	}
	return nil
}
