// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"ferrite/client"
	"ferrite/internal/text/prose"
)

// DescribeVersion says what the cluster version is, how many features wait for the next one, and whether the way back is open.
func DescribeVersion(v *client.ClusterVersion) string {
	text := v.Summary
	if v.WayBack != "" {
		text += "; until it rises, you can go back to " + v.WayBack
	}
	if len(v.Waiting) > 0 {
		text += "; not in use yet: " + prose.Count(len(v.Waiting), "feature")
	}
	return text
}
