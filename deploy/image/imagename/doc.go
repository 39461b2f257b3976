// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package imagename says what a named image may be called, for the conductor and for Terraform's plans.
//
// All functions are pure.
package imagename
