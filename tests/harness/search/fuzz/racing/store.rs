// Like store.cc. Unless the mode is "correct", it releases its lock while it writes an increment to its journal.
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Mutex;

static SUMS: Mutex<BTreeMap<String, i64>> = Mutex::new(BTreeMap::new());

fn increment(key: &str, amount: i64, mut journal: &File, is_correct: bool) -> i64 {
    let mut sums = SUMS.lock().unwrap();
    let seen = sums.get(key).copied().unwrap_or(0);
    if amount == 0 {
        return seen;
    }
    let held = is_correct.then_some(sums);
    journal.write_all(key.as_bytes()).unwrap();
    sums = held.unwrap_or_else(|| SUMS.lock().unwrap());
    sums.insert(key.to_string(), seen + amount);
    seen + amount
}

fn serve(mut client: &TcpStream, journal: &File, is_correct: bool) -> Option<()> {
    let mut lines = BufReader::new(client).lines().map_while(Result::ok);
    loop {
        let count: usize = lines.next()?[1..].parse().ok()?;
        let words: Vec<String> = lines.by_ref().take(2 * count).skip(1).step_by(2).collect();
        let amount = words.get(2).map_or(0, |word| word.parse().unwrap());
        let sum = increment(words.get(1)?, amount, journal, is_correct);
        client.write_all(format!(":{sum}\r\n").as_bytes()).ok()?;
    }
}

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let journal = &File::create(format!("{}/journal", arguments[1])).unwrap();
    let is_correct = arguments[4] == "correct";
    let listener = TcpListener::bind(format!("{}:{}", arguments[2], arguments[3])).unwrap();
    std::thread::scope(|threads| {
        for client in listener.incoming().flatten() {
            threads.spawn(move || serve(&client, journal, is_correct));
        }
    });
}
