// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// pointers say what to use in place of words that people know from other tools. A group is named without "ferrite".
var pointers = []struct {
	group  string
	words  []string
	advice string
}{
	{"node", []string{"add", "create", "new", "register", "enlist", "import"}, `"ferrite node enroll" creates nodes`},
	{"node", []string{"commission"}, `"ferrite node inspect" finds the hardware, and "ferrite node provision provide" then erases the disks and makes the node available`},
	{"node", []string{"install"}, `"ferrite node deploy" installs a free node`},
	{"node", []string{"reinstall", "redeploy", "reimage"}, `"ferrite node rebuild" installs a node again, and keeps its data disks`},
	{"node", []string{"uninstall", "teardown"}, `"ferrite node undeploy" ends the instance, and erases the disks`},
	{"node", []string{"lock", "protect"}, `"ferrite node set NODE protected=true" protects an active node from undeploy, rebuild and delete`},
	{"node", []string{"unlock", "unprotect"}, `"ferrite node set NODE protected=false" ends the protection of a node`},
	{"node", []string{"acquire", "allocate", "reserve"}, `"ferrite allocation create" reserves a node`},
	{"node", []string{"mark-broken", "mark-fixed"}, `"ferrite node maintenance" puts a node into maintenance, or takes it out`},
	{"node", []string{"remove", "unenroll"}, `"ferrite node delete" removes a node, and erases no disk`},
	{"node", []string{"unset", "clear"}, `"ferrite node set NODE --unset FIELD" removes a value`},
	{"node", []string{"history"}, `"ferrite node timeline" shows what happened to a node`},
	{"node", []string{"validate"}, `Ironic's client has it, and works here, too: "baremetal node validate"`},
	{"", []string{"port", "ports"}, `"ferrite node list --fields name,mac" lists the MAC addresses, and Ironic's client works here, too: "baremetal port list"`},
	{"", []string{"machine", "machines", "server", "servers", "host", "hosts"}, `a machine is a node here, as in "ferrite node list"`},
}

// suggest says what an unknown word in a group may mean; "" = nothing is likely. A word's meaning comes before its spelling.
func suggest(c *cobra.Command, word string) string {
	group := strings.TrimSpace(strings.TrimPrefix(c.CommandPath(), c.Root().Name()))
	for _, p := range pointers {
		if p.group == group && slices.Contains(p.words, word) {
			return ": " + p.advice
		}
	}
	meant := commandsWith(c, word)
	if len(meant) == 0 {
		meant = spelledLike(c, strings.ToLower(word))
	}
	if len(meant) > 0 {
		return fmt.Sprintf(": did you mean %s?", strings.Join(meant, " or "))
	}
	if nodes := child(c, "node"); nodes != nil { // other tools have the verbs of machines at the top
		return suggest(nodes, word)
	}
	return ""
}

// commandsWith returns the quoted commands below a group that have a word as their name or as their verb.
func commandsWith(c *cobra.Command, word string) (found []string) {
	if sub := child(c, word); sub != nil {
		return []string{fmt.Sprintf("%q", sub.CommandPath())}
	}
	for _, sub := range c.Commands() {
		if places := strings.Fields(sub.Use); len(places) > 1 && slices.Contains(Choices(places[1]), word) {
			found = append(found, fmt.Sprintf("%q", sub.CommandPath()+" "+word))
		}
	}
	return found
}

func child(c *cobra.Command, name string) *cobra.Command {
	for _, sub := range c.Commands() {
		if sub.Name() == name {
			return sub
		}
	}
	return nil
}

// shortWord is the length up to which two changed letters make another word, as from port to boot.
const shortWord = 4

// spelledLike returns the commands that a word begins, or of which it is the closest misspelling. The first letter must be right,
// because a prefix like "un" turns a command into its opposite.
func spelledLike(c *cobra.Command, word string) []string {
	for distance := 1; distance <= 2 && word != ""; distance++ {
		c.SuggestionsMinimumDistance = distance
		near := slices.DeleteFunc(c.SuggestionsFor(word), func(name string) bool {
			tooFar := distance > 1 && len(word) <= shortWord && !sameLetters(name, word)
			return name[0] != word[0] || tooFar
		})
		if len(near) > 0 {
			return near
		}
	}
	return nil
}

func sameLetters(a, b string) bool {
	return slices.Equal(slices.Sorted(slices.Values([]byte(a))), slices.Sorted(slices.Values([]byte(b))))
}
