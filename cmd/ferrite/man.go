// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"github.com/spf13/pflag"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

func newMan() *cobra.Command {
	return &cobra.Command{
		Use: "man DIR", Short: "Write a manual page for each command", Args: cmdutil.ExactArgs("DIR"),
		Long:    "Write a manual page for each command into DIR. SOURCE_DATE_EPOCH sets the date of the pages.",
		Example: "  ferrite man /usr/local/share/man/man1",
		RunE: func(_ *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return err
			}
			root := newRoot()
			helpAsMarkdown(root)
			return doc.GenManTree(root, &doc.GenManHeader{Source: "Ferrite " + version, Manual: "Ferrite Manual"}, args[0])
		},
	}
}

var markup = regexp.MustCompile(`[\\*_<>\[\]]`)

// helpAsMarkdown rewrites the plain help texts of a command tree, because cobra reads them as Markdown.
func helpAsMarkdown(c *cobra.Command) {
	escape := func(text string) string { return markup.ReplaceAllString(text, `\$0`) }
	paragraphs := strings.Split(c.Long, "\n\n")
	for i, p := range paragraphs {
		if paragraphs[i] = escape(p); strings.Contains("\n"+p, "\n  ") { // a table keeps its lines
			paragraphs[i] = "```\n" + p + "\n```"
		}
	}
	c.Long, c.DisableAutoGenTag = strings.Join(paragraphs, "\n\n"), true
	c.LocalFlags().VisitAll(func(f *pflag.Flag) { f.Usage = escape(f.Usage) })
	for _, child := range c.Commands() {
		helpAsMarkdown(child)
	}
}
