// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/enroll"
)

// refusedInput marks the problems of the input as a usage error. For unknown columns, it adds the command that reads them as suggested.
func refusedInput(c *cobra.Command, err error) error {
	if unknown, ok := errors.AsType[*enroll.UnknownColumnsError](err); ok {
		err = fmt.Errorf("%w\nThis command reads them so; --column HEADING=FIELD maps a column, and an empty FIELD leaves it out:\n%s", err, commandWith(c, unknown.Suggestions))
	}
	return cmdutil.UsageList(err)
}

// maxMappedByCommand keeps a suggested command short enough to be read. Further columns are left out.
const maxMappedByCommand = 40

// commandWith returns the running command with the suggested mappings, for a POSIX shell and without its secrets.
func commandWith(c *cobra.Command, suggestions []enroll.Suggestion) string {
	words := strings.Fields(c.CommandPath())
	c.Flags().Visit(func(f *pflag.Flag) {
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			if key, _, _ := strings.Cut(value, "="); f.Name == "set" && enroll.LooksSecret(key) {
				value = key + "=" + node.Masked // enrolling refuses the mask, so it is never stored
			}
			switch {
			case f.NoOptDefVal == "":
				words = append(words, "--"+f.Name, redact.URLSecrets(value))
			case value == f.NoOptDefVal:
				words = append(words, "--"+f.Name)
			}
		}
	})
	var unmapped bool
	for i, s := range suggestions {
		heading := strings.Join(strings.Fields(s.Heading), " ") // a line break in a heading counts as a blank
		if i >= maxMappedByCommand || heading != prose.Visible(heading) || len(heading) > maxHeadingBytes {
			unmapped = true
		} else {
			words = append(words, "--column", heading+"="+s.Field)
		}
	}
	if unmapped {
		words = append(words, "--ignore-other-columns")
	}
	for i, word := range words {
		words[i] = shellWord(word)
	}
	return strings.Join(words, " ")
}

const maxHeadingBytes = 200

var plainWord = regexp.MustCompile(`^[\w./-][\w./:=,+@-]*$`)

// shellWord quotes a text so that a POSIX shell takes it as one word, and expands nothing in it.
func shellWord(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
