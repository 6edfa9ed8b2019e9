// A learner who has come to a stage, and left what is behind it as it was, has all points so far.
#include "problems/hashring/harness/parts.hpp"

#include "common/grading/scoring.hpp"
#include "tests/support/sanitized.hpp"
#include "tests/support/standard.hpp"

#include <doctest/doctest.h>

#include <string>
#include <variant>

namespace dsys::hashring {
namespace {

// The stage of the exercise that asks for a handler.
template <typename Message>
unsigned stage_of(const Message&) {
  return 5;
}
unsigned stage_of(const AddNode&) {
  return 1;
}
unsigned stage_of(const Owners&) {
  return 1;
}
unsigned stage_of(const Points&) {
  return 1;
}
unsigned stage_of(const Positions&) {
  return 1;
}
unsigned stage_of(const RemoveNode&) {
  return 2;
}

// Hears only what its stage is about; before stage 3 it has no disk.
template <unsigned stage>
struct CutToStage {
  bool on_receive(RingContext&, NodeId, RingProtocol::Message& message) const {
    return message.visit([](const auto& one) { return stage_of(one) <= stage; });
  }
  void on_effects(Effects& effects) const {
    if (stage >= 3) return;
    std::erase_if(effects, [](const auto& one) {
      return std::holds_alternative<Write>(one) || std::holds_alternative<Sync>(one);
    });
  }
};

template <unsigned stage>
grading::Grade grade_of_stage() {
  const auto cut = implementation<Setup>([](NodeId self, const Setup& setup) {
    return with_interceptor<RingProtocol, CutToStage<stage>>(problem().reference(self, setup));
  });
  return grading::grade(
      problem().rubric,
      {.jobs = 2,
       .fault_durations = {.long_time = 500ms},
       .run = [&](const grading::GradedRun& run) {
         return grading::Outcome{
             .result = problem().run(
                 scenario_named(problem(), run.scenario), cut,
                 problem::properties_named(problem().properties, run.properties), run.options())};
       }});
}

template <unsigned stage>
void check_stage() {
  CAPTURE(stage);
  const grading::Grade grade = grade_of_stage<stage>();
  CHECK(grade.stage_reached == stage);
  for (const grading::GroupResult& one : grade.groups) {
    CAPTURE(std::string(one.group->id));
    for (const grading::Deduction& deduction : one.deductions) {
      CAPTURE(std::string(deduction.scenario));
      CAPTURE(std::string(deduction.verdict.text.id));
      CHECK(one.stage > stage);
    }
  }
}

}  // namespace

TEST_CASE("with the handlers of the first stages alone, all points of these stages are to be had") {
  check_stage<1>();
  if (is_sanitized) return;  // the others are the same code, and long there
  check_stage<2>();
  check_stage<4>();  // stage 4 has no new messages: whoever has stage 3 has it
  check_stage<5>();
}

}  // namespace dsys::hashring
