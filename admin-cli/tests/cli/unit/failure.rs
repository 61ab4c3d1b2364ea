//! Unit tests of `failure`.

use admin_cli::failure::Failure;
use triton_api::{Problem, ProblemType};
use triton_client::ClientError;

fn failure(kind: ProblemType) -> Failure {
    ClientError::Problem(Box::new(Problem::new(kind, "It is so."))).into()
}

#[test]
fn problem_becomes_exit_code_and_advice() {
    assert_eq!(failure(ProblemType::NotFound), Failure::NotFound("It is so.".to_owned()));
    assert_eq!(failure(ProblemType::Infeasible), Failure::Failed("It is so.".to_owned()));
    let refused = failure(ProblemType::Unauthorized);
    assert!(matches!(&refused, Failure::Failed(text) if text.contains("`tritonctl login NAME`")), "{refused:?}");
    let gone = Failure::from(ClientError::Timeout { url: "http://h".to_owned() });
    assert_eq!(gone.code(), 4);
}

#[test]
fn code_decides_the_advice() {
    let code = "signature-expired".to_owned();
    let refused = Failure::from(ClientError::Problem(Box::new(Problem {
        code,
        ..Problem::new(ProblemType::Unauthorized, "No")
    })));
    assert_eq!(refused, Failure::Failed("No. Set the clock of this computer, or that of the server.".to_owned()));
}
