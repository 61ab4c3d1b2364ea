"""Tests that the comparisons of API documents and of metrics notice breaks, and that each break needs its step."""

import contextlib
import io
import unittest

from api_documents import check_document
from check import report
from findings import Failure, Findings
from known_breaks import parse_breaks, without_step
from metric_names import missing_metrics, recorded_metrics

TEXT = {"type": "string"}


def document(request=TEXT, response=TEXT, path="/a", status="200"):
    def content(name):
        return {"content": {"application/json": {"schema": {"$ref": f"#/components/schemas/{name}"}}}}

    return {
        "paths": {path: {"post": {"requestBody": content("In"), "responses": {status: content("Out")}}}},
        "components": {"schemas": {"In": request, "Out": response}},
    }


def record(**fields):
    return {"type": "object", "properties": fields, "required": list(fields)}


def enum(*values):
    return {"type": "string", "enum": list(values)}


def union(*variants):
    return {"oneOf": list(variants)}


class Documents(unittest.TestCase):
    def breaks(self, old, new):
        findings = Findings()
        check_document(findings, old, new, "web")
        return "\n".join(findings.lines)

    def response_breaks(self, old, new):
        return self.breaks(document(response=old), document(response=new))

    def test_removed_route_status_or_field_is_a_break(self):
        self.assertIn("POST /a is gone", self.breaks(document(), document(path="/b")))
        self.assertIn("response 200 is gone", self.breaks(document(), document(status="201")))
        self.assertIn("$.b is gone", self.response_breaks(record(a=TEXT, b=TEXT), record(a=TEXT)))

    def test_response_may_gain_fields_but_no_types(self):
        self.assertEqual("", self.response_breaks(record(a=TEXT), record(a=TEXT, b=enum("x"), c=union(TEXT, record()))))
        self.assertIn("can now have the type null", self.response_breaks(TEXT, {"type": ["string", "null"]}))

    def test_response_enum_may_not_gain_values(self):
        old, new = ({"type": "array", "items": record(state=values)} for values in (enum("a"), enum("a", "b")))
        self.assertIn("$[].state can now have the value b", self.response_breaks(old, new))
        self.assertIn("has lost the value a", self.response_breaks(enum("a"), TEXT))

    def test_response_union_may_not_gain_variants(self):
        a, b, c = (record(type=enum(tag)) for tag in "abc")
        self.assertIn("$.type can now have the value c", self.response_breaks(union(a, b), union(a, b, c)))
        self.assertEqual("", self.response_breaks(union(a, b), union(record(type=enum("b"), more=TEXT), a)))
        a, b, c = (record(**{name: TEXT}) for name in "abc")
        self.assertIn("can now have the variant 3", self.response_breaks(union(a, b), union(a, b, c)))

    def test_request_may_accept_more_but_not_require_more(self):
        old = document(request=record(a=enum("x")))
        self.assertEqual("", self.breaks(old, document(request=record(a=enum("x", "y")))))
        self.assertIn("has lost the value x", self.breaks(old, document(request=record(a=enum("y")))))
        self.assertIn("$.b has become required", self.breaks(old, document(request=record(a=enum("x"), b=TEXT))))

    def test_request_may_not_accept_less(self):
        short, long = (document(request={**TEXT, "maxLength": length}) for length in (3, 300))
        self.assertEqual("", self.breaks(short, long))
        self.assertIn("has the tighter maxLength 3", self.breaks(long, short))
        self.assertIn("now accepts only certain values", self.breaks(document(), document(request=enum("x"))))

    def test_response_may_not_lose_its_type(self):
        self.assertIn("$.a can now have any type", self.response_breaks(record(a=TEXT), record(a={})))


class Metrics(unittest.TestCase):
    def breaks(self, source):
        return [problem for _, problem in missing_metrics({"triton_a": ["kind"]}, dict(recorded_metrics(source)))]

    def test_recorded_metric_is_kept_with_its_labels(self):
        self.assertEqual([], self.breaks('metrics::counter!(\n"triton_a", "kind" => kind()).increment(1);'))
        self.assertEqual([], self.breaks('A => counter!("triton_b"), B => counter!("triton_a", "kind" => 1),'))
        self.assertEqual(["has lost the label kind"], self.breaks('counter!("triton_a"); f("kind" => 1);'))

    def test_name_alone_is_not_enough(self):
        call = 'counter!("triton_a", "kind" => 1);'
        for source in (f"describe_{call}", f"// {call}", "#[cfg(test)]\nmod tests {" + call, call.replace("_a", "_ab")):
            self.assertEqual(["is gone"], self.breaks(source), source)


class KnownBreaks(unittest.TestCase):
    CHANGELOG = "# Changelog\n\n## 0.7.0\n\n### Breaks\n\n- Send a\n  token.\n\n## 0.6.0 (2027-01-09)\n\n- Restart.\n"

    def missing_steps(self, text):
        return [known.step for known in without_step(parse_breaks(text), self.CHANGELOG)]

    def exit_code(self, text):
        findings = Findings("abc")
        findings.expect(False, "flag is gone")
        with contextlib.redirect_stdout(io.StringIO()):
            return report([findings], parse_breaks(text), releases=1, is_complete=True)

    def test_step_may_span_lines_of_the_changelog(self):
        self.assertEqual([], self.missing_steps("# A comment.\n\nstep 0.7.0: Send a token.\nabc *"))

    def test_step_must_be_in_the_section_of_its_release(self):
        self.assertEqual(["Restart."], self.missing_steps("step 0.7.0: Restart.\nabc *"))
        self.assertEqual(["Restart."], self.missing_steps("step 0.8.0: Restart.\nabc *"))

    def test_each_paragraph_needs_a_step(self):
        for text in ("abc *", "step 0.7.0: \nabc *", "step 0.7.0: Send a token.\nabc *\n\ndef *"):
            with self.assertRaises(Failure, msg=text):
                parse_breaks(text)

    def test_check_tolerates_a_break_only_with_its_step(self):
        self.assertEqual(0, self.exit_code("step 0.6.0: 2027-01-09\nabc * is gone"))
        self.assertEqual(1, self.exit_code("step 0.6.0: No changelog says this.\nabc * is gone"))
        self.assertEqual(1, self.exit_code(""))
