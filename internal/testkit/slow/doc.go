// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package slow lets a test say what it costs, so that no list of tests is needed.
//
// [Test] marks a test that "make test" leaves out: it needs a program other than Go, root, or seconds of real time. "make race" runs it.
// [Costly] marks one that it leaves out for its CPU time. "make test-costly" runs that at its full size, without the race detector.
// [Size] gives a large test fewer cases under the race detector. "make test-full" runs it with all of them.
package slow
