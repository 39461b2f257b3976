// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// User is a valid entry of a users' file.
type User struct {
	Name string // without a colon
	Hash string // bcrypt, $2a$, $2b$ or $2y$
	Cost int    // of the hash, MinCost to MaxCost
	Line int    // of the file
}

// Accepted bcrypt costs. MaxCost is what "htpasswd -B" offers at most: five seconds a sign-in. Beyond it one
// password would take a core for hours.
const (
	MinCost = 4
	MaxCost = 17
)

// ReadUsers reads a users' file, which must have at least one valid user.
func ReadUsers(file string) ([]User, []Remark, error) {
	text, err := Read(file)
	if err != nil {
		return nil, nil, err
	}
	users, remarks := Users(text)
	if len(users) == 0 {
		why := ""
		if len(remarks) > 0 {
			why = ", and " + remarks[0].String()
		}
		return nil, remarks, fmt.Errorf("%s: found no user%s; wanted lines of user:bcrypt hash with a cost of %d to %d, as \"htpasswd -B\" writes them", file, why, MinCost, MaxCost)
	}
	return users, remarks, nil
}

// Users parses lines of user:bcrypt hash, ignoring empty lines and # comments. If a user appears twice, the last line wins. Any other line
// admits no user and gets a remark; no remark contains a password or a hash.
func Users(text []byte) (users []User, remarks []Remark) {
	at := map[string]int{} // index in users by name
	number := 0
	for raw := range bytes.Lines(text) {
		number++
		line := string(bytes.TrimSpace(raw))
		if line == "" || line[0] == '#' {
			continue
		}
		name, hash, ok := strings.Cut(line, ":")
		say := func(why string) { remarks = append(remarks, Remark{number, name, why}) }
		cost, why := bcryptCost(hash)
		switch {
		case !ok:
			name = "" // it may be a password
			say("has no colon: wanted user:bcrypt hash")
			continue
		case name == "":
			say("has no user before the colon")
			continue
		case strings.ContainsAny(name[:1], `"'`):
			name = strings.Trim(name, `"'`)
			say("is in quotes: wanted none")
			continue
		case why != "":
			say(why)
			continue
		case !utf8.ValidString(name):
			say("the name is not UTF-8, which is what clients send: save the file as UTF-8")
		case strings.TrimSpace(name) != name:
			say("a blank stands before the colon, and belongs to the name")
		}
		u := User{name, hash, cost, number}
		i, twice := at[name]
		if !twice {
			at[name], users = len(users), append(users, u)
			continue
		}
		remarks = append(remarks, Remark{users[i].Line, name, fmt.Sprintf("is there again in line %d, and the last one counts", number)})
		users[i] = u
	}
	slices.SortStableFunc(remarks, func(a, b Remark) int { return cmp.Compare(a.Line, b.Line) })
	return users, remarks
}

var bcryptForm = regexp.MustCompile(`^\$2[aby]\$([0-9]{2})\$[./A-Za-z0-9]{53}$`)

// bcryptCost is the cost of a hash, or why the hash is unusable.
func bcryptCost(hash string) (cost int, why string) {
	m := bcryptForm.FindStringSubmatch(hash)
	if m == nil {
		return 0, "what stands behind the colon is no bcrypt hash: wanted one alone, as \"htpasswd -B\" writes it"
	}
	if cost, _ = strconv.Atoi(m[1]); cost < MinCost || cost > MaxCost {
		return 0, fmt.Sprintf("the hash has a cost of %d: wanted %d to %d", cost, MinCost, MaxCost)
	}
	return cost, ""
}
