// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package http1

import (
	"net/http"
	"strconv"
)

// Request is a request with an optional JSON body. Values that come from outside must pass Printable first.
type Request struct {
	Method, Target, Host string
	Credential           string // a whole header line without its line end; "" = none
	IfMatch              string
	Body                 []byte
	StreamType           string // Content-Type of a body that the caller writes after the head, in place of Body; "" = none
	StreamLength         int64
	Proxied              bool   // it goes to an HTTP proxy, which needs the whole URL
	ProxyLogin           string // value of Proxy-Authorization; "" = none
}

// Append appends the request as it goes over the wire.
func (r *Request) Append(b []byte) []byte {
	if b = appendAll(b, r.Method, " "); r.Proxied {
		b = appendAll(b, "http://", r.Host)
	}
	b = appendAll(b, r.Target, " HTTP/1.1\r\nHost: ", r.Host, "\r\nAccept: application/json\r\nOData-Version: 4.0\r\nUser-Agent: ferrite\r\n")
	if r.Credential != "" {
		b = appendAll(b, r.Credential, "\r\n")
	}
	if r.ProxyLogin != "" {
		b = appendAll(b, "Proxy-Authorization: ", r.ProxyLogin, "\r\n")
	}
	if r.IfMatch != "" {
		b = appendAll(b, "If-Match: ", r.IfMatch, "\r\n")
	}
	if r.StreamType != "" {
		return appendAll(b, "Content-Type: ", r.StreamType, "\r\nContent-Length: ", strconv.FormatInt(r.StreamLength, 10), "\r\n\r\n")
	}
	if r.Body != nil {
		b = append(b, "Content-Type: application/json\r\n"...)
	}
	if r.Method != http.MethodGet {
		b = appendAll(b, "Content-Length: ", strconv.Itoa(len(r.Body)), "\r\n")
	}
	return append(append(b, "\r\n"...), r.Body...)
}

func appendAll(b []byte, parts ...string) []byte {
	for _, p := range parts {
		b = append(b, p...)
	}
	return b
}

// Printable reports whether s is printable ASCII, and so cannot end a header line.
func Printable(s string) bool {
	for i := range len(s) {
		if s[i] < ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}
