// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package provider translates between Terraform's plans and states and Ferrite's API.
//
// Terraform calls it for several resources at once. A failure becomes a diagnostic whose summary is the error's code.
package provider
