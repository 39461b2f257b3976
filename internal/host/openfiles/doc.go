// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package openfiles says how many files the process may open, so that no port's clients use up the descriptors that
// the store and the BMCs need. A cache of connections may borrow the unused ones, and gives them back when others need them.
package openfiles
