// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package trust lets a running process read its certificate authorities again, which crypto/x509 does only once.
//
// A client that builds its own connections asks System for each one. An HTTP client uses a Transport.
//
// # Concurrency
//
// Everything may be used from any goroutine. A Reload applies to the whole process.
//
// # Failure
//
// If the host's authorities cannot be read again, those that crypto/x509 has read apply. A Transport keeps its last ones.
package trust
