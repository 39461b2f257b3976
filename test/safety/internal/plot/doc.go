// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package plot draws stories of requests and faults for a few machines, plays them against the rules, and shrinks those that fail.
//
// # Usage
//
//	story := plot.Draw(seed)
//	if result := story.Play(); result.Failure != nil {
//		fmt.Print(story.Shrink().Tell(false))
//	}
//
// A story is a rack and a list of moves. A move has its own random numbers, and says when it comes by the commits since the last one. So
// any move can be left out, and the others still mean much the same.
//
// # Concurrency
//
// There is none. A story gives the same timeline every time.
//
// # Failure
//
// A result has the first broken promise or law. A panic of the rules counts as one.
package plot
