// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package provider translates between Terraform's plans and states and Ferrite's API.
//
// Terraform calls it for several resources at once. A failure becomes a diagnostic whose summary is the error's code.
//
// # Plans
//
// A change is only recorded if the conductor calls it the same deployment, such as SSH keys in another order. A replacement is checked in
// the plan, and again just before the erasure. Values that are unknown in its plan fail it, because OpenTofu computes them only after the
// erasure. A missing image only warns for a new instance, and only if no other instance is removed. A tainted instance without user_data_wo
// also gets only a warning, and the second check refuses it.
//
// A rebuild fails if it would choose another disk than its plan has shown. If it refuses an unchanged root_disk, as when "smallest" has
// come to mean a data disk, the system stays on its disk. A destroy leaves a machine alone that somebody has deployed after the apply had
// reported a failure.
//
// # Limits
//
// A plan checks an instance on its own machine and up to 16 others. If more match, a new instance's root_disk, mac or bond only
// causes a warning. The plan of a replacement does not count the machine that it releases if a term like power=off excludes it until then.
package provider
