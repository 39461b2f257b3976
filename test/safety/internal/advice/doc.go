// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package advice reads the commands out of Ferrite's messages, so that the searches can follow them as a hurried operator does.
//
// # Concurrency
//
// All functions are pure.
//
// # Failure
//
// Advice in other words is not found. The fixed stories of the rules' search fail if they have followed none.
package advice
