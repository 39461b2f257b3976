// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ruletext reads the small languages in the arguments of inspection rules: placeholders, patterns, subnets and paths.
//
// The check of a new rule and the run of a rule both use it, so they cannot disagree. All functions are pure and safe for concurrent use.
// Errors say what was found and what was wanted.
package ruletext
