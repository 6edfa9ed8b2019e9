// How far `check` is through all its scenarios, of which one may take a hundred times as long as
// another.
#pragma once

#include "apps/dsys/commands/check.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/progress_bar.hpp"

#include <cstddef>
#include <vector>

namespace dsys::cli {

class CheckProgress {
 public:
  explicit CheckProgress(std::vector<const simulator::Scenario*> scenarios);

  // Whether somebody looks, and a run more of each scenario is little beside the check itself.
  bool is_worth_weighing(const CheckOptions& options) const;
  // Runs each scenario once to see how much work it is. Without this all count the same.
  void weigh(const problem::Problem& problem, const problem::ImplementationChoice& choice,
             const CheckOptions& options);

  // Both take the runs of the present scenario. The share is of all scenarios, from 0 to 1.
  double share(std::size_t done, std::size_t of) const;
  void show(std::size_t done, std::size_t of);

  // Goes on to the next scenario, and makes room for what is said of this one.
  void finish_scenario();

 private:
  std::vector<const simulator::Scenario*> scenarios_;
  std::vector<double> weights_;
  std::size_t present_ = 0;
  terminal::ProgressBar bar_{""};
};

}  // namespace dsys::cli
