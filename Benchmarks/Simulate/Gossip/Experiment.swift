/// A measurement of one simulated cluster.
enum Experiment: CustomStringConvertible {
  case convergence(ConvergenceExperiment)
  case falsePositives(FalsePositiveExperiment)

  enum Result {
    case convergence(ConvergenceExperiment.Result)
    case falsePositives(FalsePositiveExperiment.Result)
  }

  func run() -> Result {
    switch self {
    case .convergence(let experiment): .convergence(experiment.run())
    case .falsePositives(let experiment): .falsePositives(experiment.run())
    }
  }

  var description: String {
    switch self {
    case .convergence(let experiment): "\(experiment.size) nodes, convergence"
    case .falsePositives(let experiment):
      "\(experiment.size) nodes, \(experiment.detector.rawValue), \(Report.percent(experiment.loss)) lost"
    }
  }

  /// Returns the experiments for a cluster size. In a larger cluster, a run takes longer and its result varies less, so
  /// there are fewer runs.
  static func all(for size: Int) -> [Experiment] {
    let sample: (runs: Int, seconds: Int, losses: [Double], detectors: [FalsePositiveExperiment.Detector]) =
      switch size {
      case ...200: (20, 120, [0, 0.1, 0.2, 0.3, 0.4], FalsePositiveExperiment.Detector.allCases)
      case ...2000: (8, 15, [0, 0.1, 0.2, 0.3, 0.4], FalsePositiveExperiment.Detector.allCases)
      default: (1, 10, [0, 0.1], [.complete])
      }
    return [.convergence(ConvergenceExperiment(size: size, runs: sample.runs))]
      + sample.detectors.flatMap { detector in
        sample.losses.map { loss in
          .falsePositives(
            FalsePositiveExperiment(size: size, detector: detector, loss: loss, seconds: sample.seconds))
        }
      }
  }
}
