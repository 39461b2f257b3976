// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package policyfile reads the files of oslo.policy, in YAML or JSON. Package policy gives their rules a meaning.
package policyfile
