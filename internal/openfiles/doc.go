// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package openfiles says how many files the process may open, so that no port's clients use up the descriptors that
// the store and the BMCs need.
package openfiles
