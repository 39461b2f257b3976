// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/internal/config"
)

// helpAllFlag asks for the help with every setting.
const helpAllFlag = "help-all"

// firstFlags are the settings that the plain help shows: those of a first cluster and its first deployment.
var firstFlags = []string{
	"name", "data-dir", "log-level",
	"api-listen", "api-tls-cert", "api-tls-key", "api-tls-auto",
	"auth-strategy", "htpasswd-file", "roles-file",
	"cluster-key-file", "gossip-listen", "join", "join-token", "allow-join", "bootstrap-expect", "tls-ca", "tls-ca-key",
	"sync-power-state-interval", "force-power-state-during-sync",
	"deploy-kernel", "deploy-ramdisk", "boot-listen", "boot-url", "agent-api-ca-file",
	"image-download-source", "max-teardowns-per-hour",
}

func wantsAllHelp(c *cobra.Command) bool {
	all, err := c.Flags().GetBool(helpAllFlag)
	return err == nil && all
}

// usage replaces cobra's alphabetical list of flags with one list for each subject.
// It leaves settings out itself, because a hidden flag would also vanish from completion and the manual page.
func usage(c *cobra.Command) error {
	var b strings.Builder
	fmt.Fprintf(&b, "Usage:\n  %s\n\nExamples:\n%s\n\nFlags:\n%s", c.UseLine(), c.Example, ownFlags(c).FlagUsages())

	all := wantsAllHelp(c)
	omitted := 0
	for _, subject := range config.BySubject() {
		var shown []config.Option
		for _, o := range subject.Options {
			if all || slices.Contains(firstFlags, o.Flag()) {
				shown = append(shown, o)
			}
		}
		writeSubject(&b, subject.Title, shown)
		omitted += len(subject.Options) - len(shown)
	}

	if omitted > 0 {
		fmt.Fprintf(&b, "\nThese are the settings of a first cluster. \"ferrite serve --%s\" also lists the other %d.\n", helpAllFlag, omitted)
	}

	_, err := io.WriteString(c.OutOrStderr(), b.String())
	return err
}

// ownFlags returns the flags that are not settings.
func ownFlags(c *cobra.Command) *pflag.FlagSet {
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !slices.ContainsFunc(config.Options, func(o config.Option) bool { return o.Flag() == f.Name }) {
			own.AddFlag(f)
		}
	})
	return own
}

// writeSubject lists options below a title, unless there are none.
func writeSubject(b *strings.Builder, title string, options []config.Option) {
	if len(options) == 0 {
		return
	}

	width := 0
	for _, o := range options {
		width = max(width, len(synopsis(o)))
	}

	fmt.Fprintf(b, "\n%s:\n", title)
	for _, o := range options {
		fmt.Fprintf(b, "  %-*s  %s\n", width, synopsis(o), meaning(o))
	}
}

// synopsis is a flag with the kind of its value.
func synopsis(o config.Option) string {
	if o.Kind == config.Bool {
		return "--" + o.Flag()
	}
	return "--" + o.Flag() + " " + string(o.Kind)
}

// meaning is an option's help with its choices and its default.
func meaning(o config.Option) string {
	var notes []string
	if len(o.Allowed) > 0 {
		notes = append(notes, strings.TrimPrefix(strings.Join(o.Allowed, "|"), "|"))
	}
	if o.Default != "" && o.Default != "false" && !o.OptIn {
		notes = append(notes, "default "+o.Default)
	}
	if o.Zero != "" {
		notes = append(notes, "0 = "+o.Zero)
	}
	if len(notes) == 0 {
		return o.Help
	}
	return o.Help + " (" + strings.Join(notes, "; ") + ")"
}
