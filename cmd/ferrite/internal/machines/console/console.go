// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/inventory/selector"
)

const consoleLong = `Connect to a node's serial console, read its recording, or search many consoles. Without arguments, list the enabled consoles.

Connecting enables a disabled console, and it stays enabled and recorded after you leave. Other viewers share it with you.
The connection survives the loss of a conductor or a reset of the BMC.

Escapes, at the beginning of a line:
` + escapeHelp + `
Input from a pipe is typed without escapes, and the command ends when the console has been quiet for --linger.

Exit codes: 0 you left, 1 refused, piped input was lost or --grep found nothing, 2 wrong command line, 3 the node or the API went away.` + cmdutil.EnvironmentHelp

// consoleCommand holds the flags of "ferrite console".
type consoleCommand struct {
	batch.Runner
	api *client.Client

	readOnly, steal, raw       bool
	escape, export, grep, send string
	selector                   string
	since, linger              time.Duration
	speed                      float64
}

// consoleAction is one thing that the command can do.
type consoleAction struct {
	name    string // the flag that selects it
	options string // the flags that go with it
	oneNode bool
	run     func(*consoleCommand, *cobra.Command, []string) error
}

const changeOptions = "select output timeout fanout yes wave-size interval before after max-failures dry-run"

var (
	connectAction  = consoleAction{"a connection", "read-only steal escape linger raw", true, (*consoleCommand).connect}
	consoleActions = []consoleAction{
		{"--list", "select output", false, (*consoleCommand).list},
		{"--grep", "select output since", false, (*consoleCommand).search},
		{"--log", "since raw", true, (*consoleCommand).printLog},
		{"--replay", "since raw speed", true, (*consoleCommand).replay},
		{"--export", "since", true, (*consoleCommand).printLog},
		{"--send", changeOptions, false, (*consoleCommand).broadcast},
		{"--enable", changeOptions, false, (*consoleCommand).switchMany},
		{"--disable", changeOptions, false, (*consoleCommand).switchMany},
	}
)

// New returns the command "ferrite console".
func New(env *cmdutil.Env) *cobra.Command {
	o := &consoleCommand{Runner: batch.Runner{API: env.API()}}
	c := &cobra.Command{
		Use: "console [TARGETS...]", Short: "Open, replay and search serial consoles", Long: consoleLong,
		Example: "  ferrite console r07n09\n" +
			"  ferrite console r07n09 --log --since 2h\n" +
			"  ferrite console 'r07n[01-40]' --enable\n" +
			"  ferrite console --grep '(?i)panic|call trace' --since 24h",
		RunE: func(c *cobra.Command, args []string) error {
			action, err := chooseConsoleAction(c, args)
			if err != nil {
				return err
			}
			o.selector = c.Flags().Lookup("select").Value.String()
			if err := o.validate(c.Flags()); err != nil {
				return cmdutil.Usage(err)
			}
			if s, err := selector.Parse(o.selector); err == nil && s.HasNames() && len(args) > 0 {
				ui.Warn(c.ErrOrStderr(), "this command adds the names in --select to its targets: name the nodes in one place")
			}
			if o.api, err = o.API.Client(); err != nil {
				return err
			}
			defer o.api.Close()
			return cmdutil.ForPeople(c.Context(), o.api, cmdutil.Explain(action.run(o, c, args), o.API))
		},
	}
	f := c.Flags()
	f.BoolVarP(&o.readOnly, "read-only", "r", false, "watch without typing")
	f.BoolVar(&o.steal, "steal", false, "make all other viewers read-only, and take the line from another client of the BMC")
	f.StringVarP(&o.escape, "escape", "e", "&", "the escape character")
	f.DurationVar(&o.linger, "linger", 2*time.Second, "after the end of piped input, leave when the console has been quiet for this long")
	f.BoolVar(&o.raw, "raw", false, "keep all escape sequences, even those that set the title or the clipboard")
	f.Bool("list", false, "list the enabled consoles")
	f.Bool("log", false, "print the recording as plain text")
	f.Bool("replay", false, "play the recording back")
	f.Float64Var(&o.speed, "speed", 1, "of --replay; pauses are cut to 2 s first")
	f.StringVar(&o.export, "export", "", "write the recording in this format: cast (asciicast v3)")
	f.StringVar(&o.grep, "grep", "", "search the recordings for a regular expression (RE2)")
	f.Var((*cmdutil.Age)(&o.since), "since", "only output newer than this, like 90m or 2d")
	f.StringVar(&o.send, "send", "", "type this line on each console")
	f.Bool("enable", false, "enable the consoles, which starts their recording")
	f.Bool("disable", false, "disable the consoles")
	o.Bind(c)
	o.BindPace(c)
	f.Lookup("yes").Usage += ", or before --send types on several"
	o.API.Bind(c.PersistentFlags())
	return c
}

// chooseConsoleAction refuses flags that would have no effect.
func chooseConsoleAction(c *cobra.Command, args []string) (action consoleAction, err error) {
	i := slices.IndexFunc(consoleActions, func(a consoleAction) bool { return c.Flags().Changed(a.name[2:]) })
	if action = consoleActions[max(i, 0)]; i < 0 && len(args) > 0 {
		action = connectAction
	}
	c.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		switch selects := "--"+f.Name == action.name; {
		case !f.Changed:
		case selects && f.Value.Type() == "bool" && f.Value.String() == "false":
			err = cmdutil.Usagef("%s takes no value", action.name)
		case !selects && !slices.Contains(strings.Fields(action.options), f.Name):
			err = cmdutil.Usagef("--%s does not go with %s, which takes --%s", f.Name, action.name, strings.ReplaceAll(action.options, " ", ", --"))
		}
	})
	if err == nil && action.oneNode && (len(args) != 1 || args[0] == "" || strings.ContainsAny(args[0], "[,")) {
		err = cmdutil.Usagef("%s needs one node, found %q: --list, --grep, --send, --enable and --disable take many", action.name, strings.Join(args, " "))
	}
	return action, err
}

func (o *consoleCommand) validate(f *pflag.FlagSet) error {
	_, badGrep := regexp.Compile(o.grep)
	switch {
	case badGrep != nil:
		return fmt.Errorf("--grep: %w", badGrep)
	case f.Changed("grep") && o.grep == "":
		return errors.New("--grep is empty: wanted a regular expression")
	case o.readOnly && o.steal:
		return errors.New("--read-only does not go with --steal")
	case len(o.escape) != 1 || strings.ContainsAny(strings.ToUpper(o.escape), escapeKeys+"\r\n"):
		return fmt.Errorf("--escape is %q: wanted one ASCII character that is not one of %s", o.escape, escapeKeys)
	case !(o.speed >= 0.01): // NaN too
		return fmt.Errorf("--speed is %v: wanted 0.01 or more", o.speed)
	case o.since < 0 || o.linger < 0:
		return errors.New("--since and --linger cannot be negative")
	case f.Changed("export"):
		return cmdutil.OneOf("export", o.export, "cast")
	case f.Changed("select"):
		return errors.Join(batch.CheckSelector(o.selector), o.Check())
	}
	return o.Check()
}

// selection joins TARGETS and --select; "" = all nodes.
func (o *consoleCommand) selection(args []string) (string, error) {
	if len(args) == 0 {
		return o.selector, nil
	}
	names, err := batch.TargetsOrPatterns(args)
	return batch.SelectorOf(names) + " " + o.selector, err
}

func (o *consoleCommand) names(ctx context.Context, args []string) ([]string, error) {
	if o.selector == "" {
		return batch.Targets(args)
	}
	text, err := o.selection(args)
	if err != nil {
		return nil, err
	}
	names, _, err := batch.SelectNodes(ctx, o.API, text)
	return names, err
}

func (o *consoleCommand) broadcast(c *cobra.Command, args []string) error {
	names, err := o.names(c.Context(), args)
	if err == nil && !o.DryRun() {
		err = batch.ConfirmAbove(1, c, "console input", names, o.Yes)
	}
	if err != nil {
		return err
	}
	o.Yes = true
	return o.Run(c, "console input", names, func(ctx context.Context, name string) (string, error) {
		return "typed", cmdutil.Explain(o.api.TypeOnConsole(ctx, name, o.send+"\r"), o.API)
	})
}

func (o *consoleCommand) switchMany(c *cobra.Command, args []string) error {
	names, err := o.names(c.Context(), args)
	if err != nil {
		return err
	}
	on, what := true, "console enable"
	if c.Flags().Changed("disable") {
		on, what = false, "console disable"
	}
	return o.Run(c, what, names, func(ctx context.Context, name string) (string, error) {
		return what + "d", cmdutil.Explain(o.switchConsole(ctx, name, on), o.API)
	})
}

func (o *consoleCommand) switchConsole(ctx context.Context, name string, on bool) error {
	if err := o.api.SetConsole(ctx, name, on); err != nil {
		return err
	}
	_, err := o.api.WaitConsole(ctx, name, on)
	return err
}
