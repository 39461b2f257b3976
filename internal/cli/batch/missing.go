// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/internal/cli/ui"
	"ferrite/internal/hostrange"
)

// widths is the widest zero padding that is tried when a node name is not found.
const widths = 4

var number = regexp.MustCompile(`\d+`)

// NoSuchNodes is the error when all nodes that failed do not exist. The likeliest cause is looked for: numbers that are
// written with other leading zeros.
func NoSuchNodes(ctx context.Context, api *client.Client, what string, missing []string, total int) error {
	hint := `"ferrite node list --fold" shows what there is`
	if api != nil {
		defer api.Close()
		if there := otherZeros(ctx, api, missing[0]); there != "" {
			hint = fmt.Sprintf("there is %s: write the numbers with as many zeros, like 'r[01-10]n01'", ui.Plain(there))
		}
	}
	return fmt.Errorf("%s failed for %d of %d nodes, since there is no %s: %s", what, len(missing), total, ui.Plain(hostrange.Fold(missing)), hint)
}

// otherZeros is a node whose name differs in leading zeros alone, "" = there is none.
func otherZeros(ctx context.Context, api *client.Client, name string) string {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	tried := map[string]bool{name: true}
	for width := 1; width <= widths; width++ {
		other := number.ReplaceAllStringFunc(name, func(digits string) string {
			digits = strings.TrimLeft(digits, "0")
			return strings.Repeat("0", max(0, width-len(digits))) + digits
		})
		if tried[other] {
			continue
		}
		tried[other] = true
		if _, err := api.GetNode(ctx, other); err == nil {
			return other
		}
	}
	return ""
}
