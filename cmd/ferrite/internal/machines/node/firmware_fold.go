// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"regexp"

	"ferrite/client"
	"ferrite/internal/text/hostrange"
)

var componentNumber = regexp.MustCompile(`\d+`)

// foldComponents joins the numbered components of a model that differ in the same way, such as eight GPUs, under a name like gpu_[1-8].
func foldComponents(groups []client.FirmwareGroup) []client.FirmwareGroup {
	var folded []client.FirmwareGroup
	names := map[string][]string{}
	for _, g := range groups {
		key := foldKey(g)
		if names[key] == nil {
			folded = append(folded, g)
		}
		names[key] = append(names[key], g.Component)
	}

	for i, g := range folded {
		if alike := names[foldKey(g)]; len(alike) > 1 {
			folded[i].Component = hostrange.Fold(alike)
		}
	}
	return folded
}

// foldKey is equal for the groups that may share their rows.
func foldKey(g client.FirmwareGroup) string {
	if len(g.Versions) > 1 {
		g.Component = componentNumber.ReplaceAllString(g.Component, "0")
	}
	return fmt.Sprintf("%#v", g)
}
