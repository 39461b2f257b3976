// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ciphers reads OpenSSL's lists of cipher suites, which Ironic's options contain.
package ciphers
