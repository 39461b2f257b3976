// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package person

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

const groupLong = `List and block the users of the company sign-in.

The log holds one record for each person, as of the newest sign-in. Sessions and API tokens get their rights from that record and from
oidc.roles_file. These commands are for admins. See docs/guides/SIGN-IN.md.`

const blockLong = `Block a person from the next request on. That ends the person's sessions, API tokens, join tokens, tokens of the issuer,
watches, consoles and bulk jobs. Operations that the person has started on a node go on. A conductor that is cut off from
the others learns of the block when it is back.

USER is a name or a user_id from the audit log, or a whole session or token of an issuer that you have found somewhere.
A name blocks everybody who has it or has had it, so prefer the user_id.`

// New returns the command "ferrite person".
func New(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	list := cmdutil.Report(a, &cobra.Command{
		Use: "list", Short: "List persons with their role and last sign-in",
		Long:    "List the persons who have signed in, with the role that today's rules give them in their widest scope.",
		Example: "  ferrite person list\n  ferrite person list -o json | jq -r '.[] | select(.role == \"admin\") | .user_id'",
	}, (*client.Client).People, asJSON, printPeople)
	blocks := cmdutil.Report(a, &cobra.Command{
		Use: "blocks", Short: "List the blocks",
		Long:    `List the blocks that "ferrite person block" has made. Those in oidc.roles_file are not among them.`,
		Example: "  ferrite person blocks",
	}, (*client.Client).Blocks, asJSON, printBlocks)
	confirm := cmdutil.Report(a, &cobra.Command{
		Use: "confirm", Short: "Declare the blocks complete after a restore",
		Long: `Declare the blocks complete after a restore, a recovery or doubt. Earlier sessions then work again. Older data may lack blocks: find
them in the audit log (action "block person"), and repeat them first. This needs an admin of htpasswd_file.`,
		Example: "  ferrite person confirm",
	}, (*client.Client).ConfirmBlocks, asJSON, printBlocks)
	block := change(a, (*client.Client).BlockPerson, printBlocked, &cobra.Command{
		Use: "block USER", Short: "End all access of a person at once", Long: blockLong,
		Example: "  ferrite person block oidc:bob@example.com\n  ferrite person block 'https://login.example#4f2a'",
	})
	unblock := change(a, (*client.Client).UnblockPerson, printUnblocked, &cobra.Command{
		Use: "unblock USER", Short: "End the block of a person",
		Long:    "End a block. The person's API tokens work again, and so do sessions that have not expired, leaked ones included.",
		Example: "  ferrite person unblock oidc:bob@example.com",
	})
	return cmdutil.Group("person", "List and block the users of the company sign-in", groupLong,
		"  ferrite person list\n  ferrite person block oidc:bob@example.com", list, block, unblock, blocks, confirm)
}

func asJSON[T any](value T) []byte {
	text, _ := json.Marshal(value) // it has been parsed before
	return text
}

// change completes a command that changes the block of one user.
func change(a *cmdutil.API, request func(*client.Client, context.Context, string) (client.BlockChange, error), report func(io.Writer, client.BlockChange), c *cobra.Command) *cobra.Command {
	c.Args = cmdutil.ExactArgs("USER")
	c.RunE = a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
		done, err := request(api, c.Context(), args[0])
		switch {
		case client.Status(err) == http.StatusUnauthorized:
			return cmdutil.Explain(err, a)
		case err != nil:
			return cmdutil.AsSaid(err, a)
		}
		report(c.OutOrStdout(), done)
		return nil
	})
	cmdutil.BindAPI(c, a)
	return c
}

func printBlocked(w io.Writer, done client.BlockChange) {
	user := ui.Plain(done.Block.User)
	isID := strings.Contains(user, "#")
	if len(done.Block.UserIDs) == 0 && !isID {
		fmt.Fprintf(w, "Nobody is known by the name %s, so this block may stop nobody. It holds only for credentials that have exactly that name.\n", user)
		fmt.Fprintln(w, `Find the person with "ferrite person list" or in the audit log, and block the user_id. Users of htpasswd_file cannot be blocked.`)
		return
	}
	fmt.Fprintln(w, user, "is blocked.")
	for _, p := range done.People {
		fmt.Fprintln(w, ui.Plain(fmt.Sprintf("That applies to %s (%s).", p.User, p.UserID)))
	}
	if len(done.People) == 0 {
		fmt.Fprintln(w, `That person has no record yet: compare the ID with the audit log.`)
	}
	fmt.Fprintln(w, `If a conductor is cut off, the person can still read from it until it is back. See "ferrite cluster members".`)
}

func printUnblocked(w io.Writer, done client.BlockChange) {
	fmt.Fprintf(w, "The block of %s has ended.\n", ui.Plain(done.Block.User))
	for _, p := range done.People {
		if p.Blocked {
			fmt.Fprintln(w, ui.Plain(fmt.Sprintf("Another block still applies to %s. %s", p.User, p.Problem)))
		}
	}
}

func printPeople(w io.Writer, people []client.Person) {
	if len(people) == 0 {
		fmt.Fprintln(w, "Nobody has a record. Each company sign-in writes one.")
		return
	}
	table := ui.NewTable("User", "Role", "Project", "Signed in", "User ID")
	people = ui.ByName(people, func(p client.Person) string { return p.User })
	for _, p := range people {
		role := cmp.Or(p.Role, "none")
		if p.Blocked {
			role = "blocked"
		}
		table.Add(ui.Plain(p.User), ui.Plain(role), ui.Plain(cmp.Or(p.Project, "-")), p.SignedInAt.Format(time.RFC3339), ui.Plain(p.UserID))
	}
	fmt.Fprintln(w, table.Render())
	for _, p := range people {
		if p.Role != "" && p.Problem != "" {
			fmt.Fprintln(w, ui.Plain(p.User+": "+p.Problem))
		}
	}
}

func printBlocks(w io.Writer, list client.Blocks) {
	if len(list.Blocks) == 0 {
		fmt.Fprintln(w, "There are no blocks, apart from any in oidc.roles_file.")
	} else {
		table := ui.NewTable("User", "Known as", "Blocked by", "Since")
		for _, b := range ui.ByName(list.Blocks, func(b client.Block) string { return b.User }) {
			table.Add(ui.Plain(b.User), ui.Plain(cmp.Or(strings.Join(b.Names, ", "), "-")), ui.Plain(b.BlockedBy), b.BlockedAt.Format(time.RFC3339))
		}
		fmt.Fprintln(w, table.Render())
	}
	if list.Unconfirmed {
		fmt.Fprintln(w, `The data was restored or may be old, so blocks may be lost. Repeat those from the audit log, then run "ferrite person confirm".`)
	}
}
