minutes: 8
lights: [mongo-secondaries]
title: { en: Elections need a majority, ar: الانتخاب يحتاج إلى أغلبية }
text:
  en: |
    Members send each other a **heartbeat** every two seconds. When the primary fails, this happens:

    1. The secondaries hear nothing from it for `electionTimeoutMillis`, by default 10 seconds.
    2. One of them calls an **election**, and asks the others for their votes. A member refuses a candidate whose data is older than its own.
    3. With the votes of a majority it becomes primary. The **term**, a number that counts the elections, goes up.
    4. The drivers find the new primary, usually within 12 seconds of the failure.
    5. The old primary returns as a secondary, and catches up from the oplog.

    ::example election-settings

    The lab uses shorter times than the defaults, so that you wait less. The last two numbers are the current term and the votes that a candidate needs.

    The majority is counted among **all** voting members, including those that are down. Only one side of a broken network can have it. A primary that no longer reaches a majority steps down by itself, so a lone survivor of three accepts no writes.

    | Voting members | Majority | May fail |
    | --- | --- | --- |
    | 2 | 2 | 0 |
    | 3 | 2 | 1 |
    | 4 | 3 | 1 |
    | 5 | 3 | 2 |

    A fourth member gains nothing, which is why replica sets have an odd number of votes. Where the members run matters as much as their number.

    ::picture sites

    To see an election, kill the primary in the **Class lab** tab and watch **Members**. Run the example again to see the higher term, and then start the member again.
  ar: |
    يتبادل الأعضاء **نبضة** (heartbeat) كل ثانيتين. وإذا تعطل الـ primary حدث ما يلي:

    1. لا يسمع منه أعضاء secondary شيئًا طوال `electionTimeoutMillis`، وهي افتراضيًا 10 ثوانٍ.
    2. يدعو أحدهم إلى **انتخاب**، ويطلب أصوات البقية. ويرفض العضو المرشحَ الذي بياناته أقدم من بياناته.
    3. إذا نال أصوات الأغلبية صار primary، ويزيد الـ **term**، وهو رقم يعدّ الانتخابات.
    4. تجد الـ drivers الـ primary الجديد، وذلك عادة خلال 12 ثانية من العطل.
    5. يعود الـ primary القديم بدور secondary، ويلحق بالبيانات من الـ oplog.

    ::example election-settings

    يستخدم المختبر مددًا أقصر من الافتراضية ليقل انتظارك. والرقمان الأخيران هما الـ term الحالي وعدد الأصوات التي يحتاج إليها المرشح.

    تُحسب الأغلبية من **كل** الأعضاء المصوّتين، ومنهم المتوقفون. فإذا انقسمت الشبكة لم يملكها إلا جانب واحد. والـ primary الذي لم يعد يصل إلى الأغلبية يتنحّى من تلقاء نفسه، ولذلك لا يقبل العضو الباقي وحده من ثلاثة أي كتابة.

    | الأعضاء المصوّتون | الأغلبية | يُحتمل توقف |
    | --- | --- | --- |
    | 2 | 2 | 0 |
    | 3 | 2 | 1 |
    | 4 | 3 | 1 |
    | 5 | 3 | 2 |

    لا يضيف العضو الرابع شيئًا، ولهذا يكون عدد الأصوات في الـ replica set فرديًا. ومكان الأعضاء لا يقل أهمية عن عددهم.

    ::picture sites

    لترى انتخابًا أنهِ عضو primary من تبويب **مختبر الصف** وراقب **الأعضاء**. أعد تنفيذ المثال لترى أن الـ term قد زاد، ثم شغّل العضو من جديد.
mistake:
  en: |
    Spreading three members over two sites and expecting to survive the loss of either. One site has two of the votes, and when it fails, the member in the other stays a secondary.
  ar: |
    توزيع ثلاثة أعضاء على موقعين وتوقّع الصمود عند فقدان أي منهما. في أحد الموقعين صوتان، فإذا تعطل بقي العضو الذي في الموقع الآخر secondary.
slides:
  - boxes:
      rows:
        - a: { en: "2 members\nmajority 2", ar: "عضوان\nالأغلبية 2" }
          b: { en: "3 members\nmajority 2", ar: "3 أعضاء\nالأغلبية 2" }
          c: { en: "4 members\nmajority 3", ar: "4 أعضاء\nالأغلبية 3" }
          d: { en: "5 members\nmajority 3", ar: "5 أعضاء\nالأغلبية 3" }
        - e: { say: { en: none may fail, ar: لا يُحتمل عطل }, tone: bad }
          f: { say: { en: one may fail, ar: يُحتمل عطل واحد }, tone: good }
          g: { say: { en: one may fail, ar: يُحتمل عطل واحد }, tone: warn }
          h: { say: { en: two may fail, ar: يُحتمل عطلان }, tone: good }
      arrows: [{ from: a, to: e }, { from: b, to: f }, { from: c, to: g }, { from: d, to: h }]
    say:
      en: When **heartbeats** stop, a secondary calls an **election**. It needs a majority of **all** voting members, including those that are down.
      ar: حين تنقطع **النبضات** يدعو عضو secondary إلى **انتخاب**. ويحتاج إلى أغلبية **كل** المصوّتين، ومنهم المتوقفون.
  - example: election-settings
    title: { en: The timeout and the term, ar: المهلة والـ term }
    say:
      en: 'The lab waits less than the default of 10 seconds. The **term** counts the elections: run this again after the next one.'
      ar: 'ينتظر المختبر أقل من المهلة الافتراضية، وهي 10 ثوانٍ. ويعدّ الـ **term** الانتخابات: أعد التشغيل بعد الانتخاب التالي.'
  - lab: replica-set
    title: { en: Watch an election, ar: شاهد الانتخاب }
    say:
      en: 'Kill the primary, and see who wins. Kill a second member: can the last one stay primary? Then start both again.'
      ar: 'أنهِ عضو primary وانظر من يفوز. ثم أنهِ عضوًا ثانيًا: هل يكون الأخير primary؟ ثم شغّلهما من جديد.'
  - picture: sites
    title: { en: Where the members run matters, ar: مكان الأعضاء مهم }
    say:
      en: Members in one site fail together. Spread the votes, so that no site holds a majority.
      ar: أعضاء الموقع الواحد يتعطلون معًا. فوزّع الأصوات حتى لا يملك موقع واحد الأغلبية.
notes:
  en: |
    Kill the primary and let the room count the seconds. Then kill the remaining secondary, and ask why the new primary gives up its role although it is healthy. It cannot tell whether the others are dead, or have elected a primary behind a broken network. Start both members again before you go on.
  ar: |
    أنهِ عضو primary ودع الحاضرين يعدّون الثواني. ثم أنهِ عضو secondary الباقي، واسأل: لماذا يتخلى الـ primary الجديد عن دوره وهو سليم؟ لأنه لا يعرف هل تعطل الآخران، أم انتخبا primary خلف شبكة مقطوعة. شغّل العضوين من جديد قبل أن تتابع.
pictures:
  sites:
    caption:
      {
        en: Site A loses power. Only with three sites does a majority remain.,
        ar: تنقطع الكهرباء عن الموقع A، فلا تبقى أغلبية إلا مع ثلاثة مواقع.,
      }
    bars:
      - label: { en: Two sites, ar: موقعان }
        parts:
          [
            { size: 2, say: { en: 'A: two votes lost', ar: ضاع صوتان في A }, tone: bad },
            { size: 1, say: B, tone: warn },
          ]
      - label: { en: Three sites, ar: ثلاثة مواقع }
        parts: [{ size: 1, say: A, tone: bad }, { size: 1, say: B, tone: good }, { size: 1, say: C, tone: good }]
examples:
  election-settings:
    mongosh: |
      rs.conf().settings.heartbeatIntervalMillis
      rs.conf().settings.electionTimeoutMillis
      Number(rs.status().term)
      rs.status().majorityVoteCount
    expect: ['^1000$', '^5000$', 'majorityVoteCount\n2$']
