// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"bytes"
	"crypto/tls"
	"net"
	"net/http"
	"time"
)

// outbound follows no redirect and uses no proxy, so it stays on loopback. Like most BMCs it does not verify certificates.
func (b *BMC) outbound() *http.Client {
	dial := b.s.cfg.Dial
	if dial == nil {
		dial = (&net.Dialer{LocalAddr: &net.TCPAddr{IP: b.s.fleet.Addr(b.index).Addr().AsSlice()}}).DialContext
	}
	return &http.Client{
		Timeout:       30 * time.Second,
		Transport:     &http.Transport{DialContext: dial, DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// reach sends a request and reports whether it succeeded. A URL beyond loopback, or of NFS or CIFS, succeeds without a request.
func (b *BMC) reach(method, url string, body []byte) bool {
	r, err := http.NewRequest(method, url, bytes.NewReader(body))
	if err != nil || r.URL.Host == "" {
		return false
	}
	if host := r.URL.Hostname(); host != "localhost" && !net.ParseIP(host).IsLoopback() || r.URL.Scheme != "http" && r.URL.Scheme != "https" {
		return true
	}
	if body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	response, err := b.outbound().Do(r)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode < http.StatusBadRequest
}
