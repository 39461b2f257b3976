// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"strings"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/notify"
)

const restoreSubjects = "*.*.baremetal.node.console_restore.*"

// showRestores prints the console_restore notifications that a survivor's NATS server delivers, until the next kill.
// It holds them back until reported is closed, so that they follow the line about the takeover.
func (c *demoCluster) showRestores(reported <-chan struct{}) {
	ctx, cancel := context.WithCancel(c.life)
	defer cancel()
	if stopEarlier := c.stopListening.Swap(&cancel); stopEarlier != nil {
		(*stopEarlier)()
	}

	survivors := c.living()
	if len(survivors) == 0 {
		return
	}

	err := notify.Subscribe(ctx, "nats://"+survivors[0].nats, restoreSubjects, nil, func(h notify.Heard, _ error) error {
		<-reported
		_, conductor, _ := strings.Cut(h.Publisher, ".")
		name := ui.StringField(h.Data, "name")
		c.d.say("  NATS: %-36s %s on %s", ui.Plain(h.Event), ui.Plain(name), ui.Plain(conductor))
		if strings.HasSuffix(h.Event, ".error") {
			c.d.say("        %s", ui.Plain(ui.StringField(h.Data, "last_error")))
		}
		return nil
	})
	if err != nil {
		c.d.say(`  The notifications are not shown (%v). "ferrite notifications replay" has them.`, err)
	}
}
