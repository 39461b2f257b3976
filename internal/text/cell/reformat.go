// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cell

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"
)

var (
	rounded      = regexp.MustCompile(`^\s*-?\d([.,]\d+)?[eE]\+\d+\s*$`)
	errorValue   = regexp.MustCompile(`^(#(NAME\?|VALUE!|WERT!|REF!|DIV/0!|N/A|NUM!|NULL!|#+)|Err:\d+)$`)
	number       = regexp.MustCompile(`^[+-]?\d*[.,]?\d+([eE][+-]?\d+)?%?$`)
	decimalComma = regexp.MustCompile(`^-?\d+,(\d\d?|\d{4,}|\d+E[+-]\d+)$`)
	currency     = regexp.MustCompile(`\pZ?\p{Sc}\pZ?`)
	thousands    = regexp.MustCompile(`^\d{1,3}([.,'\pZ]\d{3})+$`)

	digit    = regexp.MustCompile(`\d`)
	dateWord = regexp.MustCompile(`\d+|\pL+`)
	// savedDate matches dates and times as spreadsheets write them, unlike a version such as 1.2.3.
	savedDate = regexp.MustCompile(`^(\d{4}[-/]\d\d?[-/]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{4}|\d\d?/\d\d?/\d\d|\d\d[-.]\d\d[-.]\d\d|\d+:\d\d(:\d\d)?|` +
		`\d\d?(-|\.? )\pL{3}([- ]\d+)?|\pL{3}[- ]\d\d)([ T]\d\d?:\d\d(:\d\d)?)?( [AP]M)?$`)

	months = map[string]int{
		"jan": 1, "feb": 2, "mar": 3, "mrz": 3, "mär": 3, "apr": 4, "may": 5, "mai": 5, "jun": 6, "jul": 7, "aug": 8, "sep": 9,
		"oct": 10, "okt": 10, "nov": 11, "dec": 12, "dez": 12,
	}
	truthValues = map[string]string{
		"TRUE": "true", "WAHR": "true", "VRAI": "true", "VERDADERO": "true", "VERO": "true", "WAAR": "true",
		"FALSE": "false", "FALSCH": "false", "FAUX": "false", "FALSO": "false", "ONWAAR": "false",
	}
)

// Truth returns "true" or "false" for a spreadsheet's spelling of them, and any other text as it is.
func Truth(text string) string {
	if value := truthValues[text]; value != "" {
		return value
	}
	return text
}

// JSON returns a cell of a JSON column without a spreadsheet's spelling of true, false and the decimal point. 1,500 stays, as it is ambiguous.
func JSON(text string) string {
	if decimalComma.MatchString(text) {
		return strings.Replace(text, ",", ".", 1)
	}
	return Truth(text)
}

// Rounded reports whether a text is a long number as a spreadsheet shows it, like 5.254E+11.
func Rounded(text string) bool { return rounded.MatchString(text) }

// Damaged reports whether a spreadsheet has lost what a cell held: it is a rounded number or an error like #NAME?.
func Damaged(text string) bool { return Rounded(text) || errorValue.MatchString(text) }

// Reformatted reports whether a spreadsheet may have saved a cell with the text stored as the other text, without anybody editing it.
func Reformatted(stored, saved string) bool {
	switch {
	case stored == "" || saved == "" || stored == saved:
		return false
	case truthValues[saved] != "":
		return strings.EqualFold(stored, truthValues[saved])
	case errorValue.MatchString(saved):
		return likeFormula(stored)
	case norm.NFKC.String(stored) == norm.NFKC.String(saved): // like a no-break space for a blank
		return true
	}
	return sameNumber(stored, saved) || sameDate(stored, saved) || recoded(stored, saved)
}

// keptDigits is how many digits of a number a spreadsheet keeps.
const keptDigits = 15

func sameNumber(stored, saved string) bool {
	if grouped(stored, saved) || grouped(saved, stored) { // in German, an address like 10.100.100.100 is such a number
		return true
	}
	isAmount := currency.MatchString(stored) && currency.MatchString(saved)
	if isAmount {
		stored, saved = currency.ReplaceAllString(stored, ""), currency.ReplaceAllString(saved, "")
	} else if inner, ok := strings.CutPrefix(stored, "("); ok && strings.HasSuffix(inner, ")") { // as accountants write a loss
		stored = "-" + strings.TrimSuffix(inner, ")")
	}
	if !number.MatchString(stored) || !number.MatchString(saved) {
		return false
	}
	a, b := valueOf(stored), valueOf(saved)
	digits := strings.TrimLeft(stored, "+0")
	switch {
	case saved == stored+".0": // as from a program's column of numbers with gaps
		return true
	case strings.ContainsAny(saved, "eE"):
		return math.Abs(a-b) <= math.Abs(a)/100
	case len(digits) > keptDigits && len(saved) == len(digits):
		return saved == digits || math.Abs(a-b) <= a/1e14 && strings.Trim(saved[keptDigits:], "0") == ""
	case len(saved) > len(stored) && !isAmount && !strings.ContainsAny(stored, "eE%") && stored[0] != '.': // nobody but a person makes 007 of 7
		return false
	}
	return a == b
}

// grouped reports whether a text is some digits with separators of thousands.
func grouped(text, digits string) bool {
	return thousands.MatchString(text) && strings.Join(dateWord.FindAllString(text, -1), "") == digits
}

func valueOf(text string) float64 {
	value, _ := strconv.ParseFloat(strings.NewReplacer(",", ".", "%", "").Replace(text), 64) // one that is too large is infinite
	return value
}

// A date in a cell without a date's format is the number of days since the end of 1899.
const (
	secondsADay    = 24 * 60 * 60
	daysBefore1970 = 25569
)

// sameDate reports whether saved is a date or a time in another form than stored, with all numbers of that.
func sameDate(stored, saved string) bool {
	if day, err := time.Parse(time.DateOnly, stored); err == nil && saved == strconv.FormatInt(day.Unix()/secondsADay+daysBefore1970, 10) {
		return true
	} else if !savedDate.MatchString(saved) {
		return false
	}
	old, now := dateNumbers(stored), dateNumbers(saved)
	if len(old) < 2 || len(now) < 2 {
		return false
	} else if digit.ReplaceAllString(stored, "9") == digit.ReplaceAllString(saved, "9") {
		return false // the form is the same, so the numbers were edited
	}
	for _, n := range old {
		i := slices.IndexFunc(now, func(m int) bool { return m == n || strings.HasSuffix(saved, "M") && m%12 == n%12 })
		if i >= 0 {
			now = slices.Delete(now, i, i+1)
		} else if n != 0 { // midnight and seconds may be left out
			return false
		}
	}
	return true
}

// dateNumbers returns the numbers of a date or a time, with two digits for the year; nil = the text is neither.
func dateNumbers(text string) (numbers []int) {
	for _, word := range dateWord.FindAllString(strings.ToLower(text), -1) {
		letters := []rune(word)
		if n, err := strconv.Atoi(word); err == nil && len(word) <= 4 {
			numbers = append(numbers, n%100)
		} else if month := months[string(letters[:min(len(letters), 3)])]; month > 0 {
			numbers = append(numbers, month)
		} else if !slices.Contains([]string{"t", "z", "am", "pm"}, word) {
			return nil
		}
	}
	return numbers
}

// recoded reports whether saved is the UTF-8 of stored read as a code page of Windows, or has question marks for the letters outside ASCII.
func recoded(stored, saved string) bool {
	misread, _ := charmap.Windows1252.NewDecoder().String(stored) // it replaces what it does not know
	return saved == misread || slices.EqualFunc([]rune(stored), []rune(saved), func(a, b rune) bool { return a == b || a > unicode.MaxASCII && b == '?' })
}

// Spells reports whether a cell holds a label, such as a serial number, apart from case and leading zeros.
func Spells(text, label string) bool {
	return label != "" && (strings.EqualFold(text, label) || text == strings.TrimLeft(label, "0"))
}

// Contradicts reports whether a cell differs from a known label in a way that no spreadsheet explains.
func Contradicts(text, label string) bool {
	explained := Spells(text, label) || Damaged(text) || Reformatted(label, text)
	return label != "" && !explained
}
