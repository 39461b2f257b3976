// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// isoGoodFor is long, because firmware goes on reading the image while its boot menu waits.
const isoGoodFor = 24 * time.Hour

// liveISO returns the script that boots a node's ISO image. It opens the image first, because sanboot neither waits for a download nor
// follows a redirect. Like a volume's script, it never goes on to the machine's disk.
func (h Handler) liveISO(ctx context.Context, node string, from Client, served, again string) (string, error) {
	f, err := h.Machines.Open(ctx, node, LiveISO, from)
	switch {
	case err != nil:
		return "", err
	case f.URL == "":
		_ = f.Content.Close() // it was only opened
	case strings.ContainsAny(f.URL, " \t\r\n\"'\\") || strings.Contains(f.URL, "${"):
		return "", errors.New("the URL in boot_iso cannot be in a script: wanted one without blanks, quotes, backslashes and dollar signs")
	default:
		served = f.URL
	}
	return fmt.Sprintf(`#!ipxe
imgfree
sanboot %s ||
echo The ISO image could not be booted. Trying again in 10 seconds.
:again
sleep 10
chain --replace %s || goto again
`, served, again), nil
}
