// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"golang.org/x/crypto/bcrypt"
)

const hash = "$2y$05$abcdefghijklmnopqrstuuEKm5yIqYYsZqH3fOqVh8wV9q7m9h6Da"

func TestUsers(t *testing.T) {
	for _, form := range []string{"$2y$", "$2a$", "$2b$"} {
		text := "# staff\n\nada:" + form + hash[4:] + "\r\n  bob:" + strings.Replace(hash, "$05$", "$17$", 1) + "\nJörg:" + hash // no end of the last line
		users, remarks := Users([]byte(text))
		if len(remarks) != 0 || len(users) != 3 || users[0].Name != "ada" || users[0].Hash != form+hash[4:] || users[0].Cost != 5 || users[1].Cost != 17 || users[2].Line != 5 {
			t.Errorf("%s: %+v, %v", form, users, remarks)
		}
	}
}

// TestEveryLineThatLetsNobodyInIsNamed: with its user and the cause, and without a password or a hash.
func TestEveryLineThatLetsNobodyInIsNamed(t *testing.T) {
	for line, want := range map[string]string{
		"ops:$apr1$hidden$w7IYFdwPiTtK7Hx1Fhk1C1": `line 2, user "ops": what stands behind the colon`,
		"ops: " + hash:       `line 2, user "ops": what stands behind the colon`,
		`"ops:` + hash + `"`: `is in quotes`,
		"ops:" + strings.Replace(hash, "$05$", "$18$", 1): `line 2, user "ops": the hash has a cost of 18: wanted 4 to 17`,
		"ops:" + strings.Replace(hash, "$05$", "$03$", 1): `line 2, user "ops": the hash has a cost of 3`,
		"ops:" + hash[:40]:            `line 2, user "ops": what stands behind the colon`,
		"ops:" + hash + ":Operations": `line 2, user "ops": what stands behind the colon`,
		"ops:hidden":                  `line 2, user "ops": what stands behind the colon is no bcrypt hash`,
		"ops:":                        `line 2, user "ops": what stands behind the colon`,
		"hidden":                      `line 2: has no colon`,
		":" + hash:                    `line 2: has no user`,
		"ops " + hash:                 `line 2: has no colon`,
		"ada:" + strings.Replace(hash, "$2y$05$a", "$2y$06$b", 1): `line 1, user "ada": is there again in line 2, and the last one counts`,
	} {
		users, remarks := Users([]byte("ada:" + hash + "\n" + line + "\n"))
		if len(users) != 1 || users[0].Name != "ada" || len(remarks) != 1 || !strings.Contains(remarks[0].String(), want) {
			t.Errorf("%q: %d users, %v; wanted %q", line, len(users), remarks, want)
			continue
		}
		if s := remarks[0].String(); strings.Contains(s, "hidden") || strings.Contains(s, hash[8:20]) {
			t.Errorf("%q: the remark tells a secret: %s", line, s)
		}
	}
	if users, remarks := Users([]byte("ada:" + strings.Replace(hash, "$05$", "$06$", 1) + "\nada:" + hash)); len(remarks) != 1 || users[0].Cost != 5 {
		t.Errorf("of two lines of a user the last one counts: %+v, %v", users, remarks)
	}
	for name, why := range map[string]string{"J\xf6rg": "not UTF-8", "ops ": "a blank"} {
		if users, remarks := Users([]byte(name + ":" + hash)); len(users) != 1 || users[0].Name != name || len(remarks) != 1 || !strings.Contains(remarks[0].Why, why) {
			t.Errorf("%q: %v, %v; wanted it let in with a remark", name, users, remarks)
		}
	}
}

// TestAWrongFileDoesNotFloodTheLog: a user may name any file.
func TestAWrongFileDoesNotFloodTheLog(t *testing.T) {
	var out bytes.Buffer
	_, remarks := Users([]byte(strings.Repeat("no user\n", 1000)))
	Tell(slog.New(slog.NewTextHandler(&out, nil)), "htpasswd_file", "f", remarks)
	if n := strings.Count(out.String(), "\n"); n != most+1 || !strings.Contains(out.String(), "lines=950") {
		t.Errorf("%d lines, the last of them %s", n, out.String()[out.Len()-200:])
	}
}

// FuzzUsers: for any file content, each user has a hash that bcrypt takes and that is quick enough, and a good line
// after it counts.
func FuzzUsers(f *testing.F) {
	for _, seed := range []string{
		"ada:" + hash + "\n", "ada:" + hash + "\r\n# x\n\n:x\nb:$apr1$x", "a:b:" + hash, "a:$2y$31$" + hash[7:], "a:$2a$-1$" + hash[7:],
		strings.Repeat("y", 70_000), "\x00:" + hash, "ada:$2y$05$",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		users, remarks := Users(data)
		for _, u := range users {
			cost, err := bcrypt.Cost([]byte(u.Hash))
			if err != nil || cost != u.Cost || cost > MaxCost || u.Name == "" || strings.ContainsAny(u.Name, ":\n") {
				t.Errorf("%+v: cost %d, %v", u, cost, err)
			}
		}
		for _, r := range remarks {
			if r.Line < 1 || r.Why == "" {
				t.Errorf("%+v", r)
			}
		}
		again, _ := Users(append(data, "\nprobe:"+hash...))
		if len(again) == 0 || again[len(again)-1].Name != "probe" && !bytes.Contains(data, []byte("probe:")) {
			t.Error("a good line at the end does not count")
		}
	})
}
