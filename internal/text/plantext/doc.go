// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package plantext says in whole sentences what a request costs its machines.
//
// The conductor words each plan with it, and the command line and the dashboard show the result.
//
// The functions are pure. The sentences quote users and machines, so whoever shows them must treat them as text.
package plantext
