// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httprange

import "net/http"

// Refuses reports whether a status may mean that the server takes no ranges. Glance says 400 for most of its stores.
func Refuses(status int) bool {
	switch status {
	case http.StatusBadRequest, http.StatusForbidden, http.StatusMethodNotAllowed, http.StatusNotAcceptable, http.StatusNotImplemented:
		return true
	}
	return false
}

// Do sends a request that has no body. If the server refuses its range, Do asks for the whole file.
func Do(send func(*http.Request) (*http.Response, error), req *http.Request) (*http.Response, error) {
	res, err := send(req)
	if err != nil || req.Header.Get("Range") == "" || !Refuses(res.StatusCode) {
		return res, err
	}
	_ = res.Body.Close() // only the status matters
	whole := req.Clone(req.Context())
	whole.Header.Del("Range")
	whole.Header.Del("If-Range")
	return send(whole)
}
