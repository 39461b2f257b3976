// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package http1 writes HTTP/1.1 requests and reads responses strictly, within fixed limits.
//
// # Usage
//
//	out = request.Append(out[:0])
//	err := reader.Read(conn, limit)   // then reader.Status, reader.Body, reader.Header("ETag")
//
// A Reader owns the buffers and a connection owns none, so an idle connection costs only its TLS state (ADR 30).
//
// # Concurrency
//
// A Reader serves one goroutine at a time. Its response is valid until the next Read.
//
// # Failure
//
// A response that is ambiguous or too large wraps ErrMalformed. After any error the caller must close the connection.
package http1
