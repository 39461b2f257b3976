// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package loss says what a request costs a machine: its disks, its running system and its firmware.
//
// OfPlan reads the loss of one node from the steps that the request would run and from the node's last inventory. It predicts the stock
// agent, and says so where it cannot know. A Folder gathers the losses of many nodes into a Plan of bounded size.
//
// The package does no IO. A Folder is for one goroutine.
package loss
