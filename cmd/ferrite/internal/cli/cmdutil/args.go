// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/node"
)

// Age is a duration that may also be given in days or weeks.
type Age time.Duration

// Set implements pflag.Value.
func (a *Age) Set(text string) error {
	if d, err := time.ParseDuration(text); err == nil {
		*a = Age(d)
		return nil
	}
	d, err := model.ParseDuration(text)
	if err != nil {
		return errors.New("wanted a duration like 90m, 1d12h or 2w")
	}
	*a = Age(d)
	return nil
}

// String implements pflag.Value.
func (a *Age) String() string {
	if *a == 0 {
		return "0" // keeps the default out of the help
	}
	return time.Duration(*a).String()
}

// Type implements pflag.Value.
func (*Age) Type() string { return "duration" }

// ExactArgs requires exactly these arguments.
func ExactArgs(names ...string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) != len(names) {
			return Usagef("wanted %s after \"%s\", found %d arguments (see \"%s --help\")", strings.Join(names, " "), c.CommandPath(), len(args), c.CommandPath())
		}
		return nil
	}
}

// placeholderChoices maps the placeholders of usage lines to fixed completions.
var placeholderChoices = map[string][]string{"VERB": node.Verbs(), "DEVICE": {"pxe", "disk", "cdrom", "bios", "safe"}}

// Choices returns the completions of a placeholder like on|off or VERB.
func Choices(place string) (out []string) {
	for word := range strings.SplitSeq(place, "|") {
		switch values := placeholderChoices[word]; {
		case values != nil:
			out = append(out, values...)
		case word == strings.ToLower(word) && !strings.HasPrefix(word, "-"):
			out = append(out, word)
		}
	}
	return out
}

// Group is a command that only holds others.
func Group(use, short, long, example string, children ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Long: long, Example: example}
	c.Args = NoArgs
	c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	c.AddCommand(children...)
	return c
}

// Section adds commands to a group, below a heading of its help. Headings appear in the order of the calls.
func Section(group *cobra.Command, heading string, commands ...*cobra.Command) {
	group.AddGroup(&cobra.Group{ID: heading, Title: heading + ":"})
	for _, c := range commands {
		c.GroupID = heading
	}
	group.AddCommand(commands...)
}

// NoArgs refuses arguments; for a group it suggests a subcommand.
func NoArgs(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	what, hint := "argument", ""
	if c.HasSubCommands() {
		what, hint = "command", suggest(c, args[0])
	}
	return Usagef("unknown %s %q for %q%s (see \"%s --help\")", what, args[0], c.CommandPath(), hint, c.CommandPath())
}

// OneOf refuses a flag's value that is not allowed.
func OneOf(flag, value string, allowed ...string) error {
	if slices.Contains(allowed, value) {
		return nil
	}
	return Usagef("--%s is %q: wanted %s", flag, value, strings.Join(allowed, ", "))
}

// CompleteAs is the key of a command's annotation that replaces the placeholders of its usage line in shell completion.
const CompleteAs = "complete-as"

// OutputFlag adds --output with these formats, of which the first is the default. The command refuses any other before it runs.
func OutputFlag(c *cobra.Command, output *string, forms ...string) *pflag.Flag {
	last := len(forms) - 1
	c.Flags().StringVarP(output, "output", "o", forms[0], strings.Join(forms[:last], ", ")+" or "+forms[last])
	c.PreRunE = func(*cobra.Command, []string) error { return OneOf("output", *output, forms...) }
	return c.Flags().Lookup("output")
}
